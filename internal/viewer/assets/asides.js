// @ts-check
// An aside stands beside the ring, and shows what one observer knows.
import { drawn, make, patchList, setAttribute, setText } from './dom.js';
import { legible } from './legible.js';
import { phiOf, remembered, threshold } from './phi.js';

/**
 * @typedef {{episode: import('./episode.js').Episode, state: import('./state.js').State, t: number}} Scene
 * @typedef {(scene: Scene, observer: number) => void} Aside It draws the aside anew.
 */

/**
 * table makes the table that gossip carries, as an observer has it.
 * @param {HTMLElement} root
 * @returns {Aside}
 */
export function table(root) {
  const caption = make('figcaption'), rows = make('tbody'), all = make('table', 'carried');
  const heads = ['node', 'counter', 'age', ''].map((text) => make('th', '', text));
  all.createTHead().insertRow().append(...heads);
  all.append(rows);
  root.replaceChildren(caption, all);
  const create = () => {
    const row = make('tr');
    row.append(make('th'), make('td'), make('td'), make('td', 'age'));
    row.lastChild.append(make('i'), make('span'));
    return row;
  };
  return ({ episode, state, t }, observer) => {
    const { fail } = episode.run;
    setText(caption, `The table of ${state.name(observer)}`);
    setText(heads[3], episode.timers ? `T_fail: ${fail} s` : '');
    setAttribute(all, 'data-timers', episode.timers ? '' : null);
    const others = state.order.filter((/** @type {number} */ i) => i !== observer);
    patchList(rows, others, Number, create, (/** @type {any} */ row, /** @type {number} */ of) => {
      const news = episode.history.event(state.heardBy(observer, of)), age = news ? t - news.t : 0;
      const [name, counter, seconds, bar] = row.children, suspected = state.ownOpinion(observer, of);
      setText(name, state.name(of));
      setText(counter, news ? String(news.beat[news.of.indexOf(of)]) : '?');
      setText(seconds, news ? `${Math.floor(age)} s` : '?');
      setText(bar.lastChild, suspected ? 'suspected' : '');
      bar.firstChild.style.width = `${episode.timers ? Math.min(100, 100 * age / fail) : 0}%`;
      setAttribute(row, 'data-is', suspected ? 'suspected' : news && age < 0.7 ? 'fresh' : null);
    });
  };
}

/**
 * ballot makes the list of the votes about the subject. Without a monitor each vote is a verdict.
 * @param {HTMLElement} root
 * @returns {Aside}
 */
export function ballot(root) {
  const caption = make('figcaption'), rows = make('tbody'), all = make('table', 'carried ballot'), sum = make('p');
  all.append(rows);
  root.replaceChildren(caption, all, sum);
  const create = () => {
    const row = make('tr');
    row.append(make('th'), make('td'));
    return row;
  };
  return ({ episode: { subject, monitored }, state, t }) => {
    /** @param {number} by */
    const against = (by) => monitored ? state.suspects(by, subject) : state.ownOpinion(by, subject);
    const observers = state.order.filter((/** @type {number} */ i) => i !== subject);
    setText(caption, `${monitored ? 'Votes' : 'Verdicts'} on ${state.name(subject)}`);
    patchList(rows, observers, Number, create, (/** @type {any} */ row, /** @type {number} */ by) => {
      const vote = !against(by) ? 'alive' : monitored ? 'suspected' : 'failed';
      setText(row.firstChild, state.name(by));
      setText(row.lastChild, `“${subject + 1} ${vote}”`);
      setAttribute(row, 'data-vote', vote);
    });
    const count = observers.filter(against).length, beat = state.beatAt?.[subject];
    const last = beat === null ? 'none' : `${Math.floor(t - beat)}\u00a0s ago`;
    setText(sum, !monitored ? 'Each node decides alone.' :
      `${count} against, ${observers.length - count} for.\nLast heartbeat: ${last}`);
  };
}

/**
 * accrual makes two charts over the length of a silence: the gaps that an observer has seen between news of the
 * subject, and the phi that follows from them.
 * @param {HTMLElement} root
 * @returns {Aside}
 */
export function accrual(root) {
  const caption = make('figcaption'), longest = 24, most = 4;
  root.replaceChildren(caption);
  const svg = legible(drawn(root, 'svg', { viewBox: '0 0 260 310', role: 'img' }));
  const x = (/** @type {number} */ s) => 24 + 226 * Math.min(s, longest) / longest;
  const y = (/** @type {number} */ phi) => 258 - 120 * Math.min(phi, most) / most;
  const ticks = [0, 6, 12, 18, 24];
  drawn(svg, 'path', { class: 'grid', d: `M24,100H250M24,258H250${ticks.map((s) => `M${x(s)},20V262`).join('')}` });
  for (const s of ticks) drawn(svg, 'text', { x: x(s), y: 275 }, String(s));
  for (const phi of [0, threshold, most]) drawn(svg, 'text', { x: 10, y: y(phi) }, String(phi));
  drawn(svg, 'text', { x: 137, y: 298 }, 'silence, s');
  drawn(svg, 'path', { class: 'limit', d: `M24,${y(threshold)}H250` });
  drawn(svg, 'text', { x: 76, y: y(threshold) - 13 }, 'threshold');
  const [bars, curve, now] = ['gaps', 'curve', 'guess'].map((name) => drawn(svg, 'path', { class: name }));
  const dot = drawn(svg, 'circle', { r: 6 });
  const [count, value] = [9, 122].map((at) => drawn(svg, 'text', { class: 'value', x: 137, y: at }));
  return ({ episode, state, t }, observer) => {
    const times = episode.arrivals(observer).filter((/** @type {number} */ at) => at <= t);
    /** @type {number[]} */
    const gaps = times.slice(1).map((/** @type {number} */ at, /** @type {number} */ i) => at - times[i]);
    const counts = Array.from({ length: longest + 1 }, (_, s) =>
      gaps.slice(-remembered).filter((gap) => Math.min(longest, Math.round(gap)) === s).length);
    const phi = phiOf(gaps, episode.run.fail), silence = t - times[times.length - 1], top = Math.max(...counts);
    setText(caption, `What ${state.name(observer)} knows of ${state.name(episode.subject)}`);
    setText(count, `its last ${Math.min(gaps.length, remembered)} gaps`);
    setText(value, `phi ${phi(silence) > most ? `above ${most}` : phi(silence).toFixed(1)}`);
    setAttribute(svg, 'aria-label', value.textContent);
    setAttribute(bars, 'd', counts.map((n, s) => `M${x(s)},100v${-78 * n / top}`).join(''));
    const drawable = counts.flatMap((_, s) => [s, s + 0.5]).filter((s) => s <= longest && phi(s) <= most);
    setAttribute(curve, 'd', `M${drawable.map((s) => [x(s), y(phi(s))]).join('L')}`);
    setAttribute(now, 'd', `M${x(silence)},20V108M${x(silence)},136V258`);
    setAttribute(dot, 'transform', `translate(${x(silence)} ${y(phi(silence))})`);
    setAttribute(dot, 'class', state.ownOpinion(observer, episode.subject) ? 'point suspected' : 'point');
  };
}
