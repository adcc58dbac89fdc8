// @ts-check

const watcher = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    const svg = /** @type {SVGSVGElement} */ (target), scale = svg.getScreenCTM();
    if (scale && scale.a > 0) svg.style.setProperty('--zoom', String(scale.a));
  }
});

/**
 * legible keeps the scale of a drawing in its property --zoom. The style sheet uses it to keep labels from shrinking
 * with the drawing.
 * @param {SVGSVGElement} svg
 */
export function legible(svg) {
  watcher.observe(svg);
  return svg;
}
