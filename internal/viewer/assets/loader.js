// @ts-check
// This script reloads the page if one of its scripts or styles was lost. Chromium aborts all requests when a network
// interface appears, as happens while containers start. It does not fetch a failed module again without a reload.
// The server puts this script into the document, so that it cannot be lost itself.
{
  const mostReloads = 10;
  const backoff = 250; // ms by which the delay grows with each reload
  const { reloads = 0 } = history.state || {};
  if (reloads) history.replaceState(null, ''); // a reload by the user counts from zero
  let lost = false;

  addEventListener('error', ({ target }) => {
    if (!(target instanceof HTMLScriptElement || target instanceof HTMLLinkElement)) return;
    // The page's own files lie beside it. A web host may add others, which the page does not need.
    if (/^\w+\.(js|css)$/.test(target.getAttribute('src') || target.getAttribute('href') || '')) lost = true;
  }, true);

  addEventListener('load', () => {
    if (!lost) return;
    const notice = /** @type {HTMLElement} */ (document.getElementById('loading')), again = reloads < mostReloads;
    notice.hidden = false;
    notice.textContent = `A part of this page could not be loaded. ${again ?
      `Trying again (${reloads + 1} of ${mostReloads}) …` : 'Reload the page, or check that its server is running.'}`;
    if (!again) return;
    notice.dataset.reloads = '';
    setTimeout(() => {
      history.replaceState({ reloads: reloads + 1 }, '');
      location.reload();
    }, backoff * (reloads + 1));
  });
}
