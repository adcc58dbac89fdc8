// The functions here draw the measured answers of a lesson. A measure's name ends with its unit, if it
// has one: "time to the verdict, s".
import { drawn, make } from './dom.js';
import { legible } from './legible.js';
import { tick } from './timeline.js';
import { capital } from './words.js';

export const unitOf = (measure) => measure.split(', ')[1] ?? '';
export const nameOf = (measure) => measure.split(', ')[0];
export const mean = (values) => Math.round(10 * values.reduce((a, b) => a + b) / values.length) / 10;

// amount formats a value with the first word of its unit.
export const amount = (value, measure) => `${value} ${unitOf(measure).split(' ')[0]}`.trim();

// scale returns the ticks of an axis from 0 to at least `most`.
function scale(most) {
  const step = tick(Math.max(1, most / 5));
  return Array.from({ length: Math.ceil(Math.max(1, most) / step) + 1 }, (_, i) => i * step);
}

// figure returns a figure with a caption and an empty drawing.
function figure(caption, width, height) {
  const root = make('figure', 'chart');
  root.append(make('figcaption', '', caption));
  const svg = drawn(root, 'svg', { viewBox: `0 0 ${width} ${height}`, role: 'img', 'aria-label': caption });
  return [root, legible(svg)];
}

// strip shows the values of many runs as dots on one axis, and the predicted number if there is one.
export function strip(measure, values, guess) {
  const least = Math.min(...values), most = Math.max(...values);
  const span = `${least === most ? 'always' : `${least} to`} ${amount(most, measure)}`;
  const [root, svg] = figure(`${capital(nameOf(measure))} in ${values.length} runs: ${span}`, 360, 92);
  const ticks = scale(Math.max(most, guess ?? 0) * 1.1), x = (v) => 20 + 320 * v / ticks.at(-1);
  drawn(svg, 'path', { class: 'grid', d: `M20,68H340${ticks.map((v) => `M${x(v)},68v5`).join('')}` });
  for (const v of ticks) drawn(svg, 'text', { x: x(v), y: 84 }, v);
  values.forEach((v, i) => {
    const below = values.slice(0, i).filter((other) => Math.abs(x(other) - x(v)) < 5).length;
    drawn(svg, 'circle', { class: 'sample', cx: x(v), cy: 61 - 3.4 * below, r: 4.5 });
  });
  if (guess !== null) {
    drawn(svg, 'path', { class: 'guess', d: `M${x(guess)},17V68` });
    drawn(svg, 'text', { class: 'value', x: x(guess), y: 8 }, 'you');
  }
  return root;
}

// plots shows all variants of a lesson, and marks the chosen one. It draws curves if the first control
// has numbers, and a table otherwise. width is the room that they have, in units of the font size.
export function plots(lesson, chosen, width) {
  const { controls: [first, second], measures, variants } = lesson;
  if (first.values.some((v) => Number.isNaN(Number(v)))) return [table(lesson, chosen)];
  const together = !second && measures.length > 1 && new Set(measures.map(unitOf)).size === 1;
  const size = [Math.min(640, width * 15), together || measures.length === 1 ? 380 : 225];
  if (together) {
    const lines = measures.map((measure) => ({ name: nameOf(measure), measure, variants }));
    const unit = unitOf(measures[0]);
    return [curves(unit === 's' ? 'seconds' : unit, first, lines, chosen, size)];
  }
  return measures.map((measure) => curves(measure, first, (second?.values ?? ['']).map((name) =>
    ({ name, measure, variants: variants.filter((v) => !second || v.values[1] === name) })), chosen, size));
}

// curves draws each line's means over the values of a control, in a band from the least to the most.
function curves(title, control, lines, chosen, [width, height]) {
  const [root, svg] = figure(capital(title), width, height);
  const ticks = scale(Math.max(...lines.flatMap((l) => l.variants.flatMap((v) => v.answers[l.measure]))));
  const low = control.values[0], high = control.values.at(-1), floor = height - 44;
  const x = (v) => 60 + (width - 90) * (v - low) / (high - low), y = (v) => floor - (floor - 28) * v / ticks.at(-1);
  drawn(svg, 'path', { class: 'grid', d: ticks.map((v) => `M40,${y(v)}H${width - 10}`).join('') });
  for (const v of ticks) drawn(svg, 'text', { x: 20, y: y(v) }, v);
  for (const v of control.values) drawn(svg, 'text', { x: x(v), y: floor + 16 }, v);
  drawn(svg, 'text', { x: width / 2 + 15, y: floor + 35 }, control.label);
  const labels = lines.flatMap(({ name, measure, variants }, i) => {
    const g = drawn(svg, 'g', { class: `line line${i}` });
    const points = (of) => variants.map((v) => [x(v.values[0]), y(of(v.answers[measure]))]);
    const band = [...points((a) => Math.max(...a)), ...points((a) => Math.min(...a)).reverse()];
    drawn(g, 'polygon', { points: band.join(' ') });
    drawn(g, 'polyline', { points: points(mean).join(' ') });
    points(mean).forEach(([cx, cy], k) => drawn(g, 'circle', { cx, cy, r: variants[k] === chosen ? 7.5 : 3 }));
    if (name) root.firstChild.append(make('span', `key line${i}`, name));
    return variants.includes(chosen) ? [mean(chosen.answers[measure])] : [];
  });
  let free = Infinity; // labels are stacked from below, so that they do not cover each other
  for (const v of labels.sort((a, b) => a - b)) {
    free = Math.min(y(v), free) - 18;
    drawn(svg, 'text', { class: 'value', x: x(chosen.values[0]), y: free }, v);
  }
  svg.setAttribute('aria-label', `${title}: ${labels.join(' and ')}`);
  return root;
}

// table has a row for each variant, with a bar for the mean of each measure.
function table({ controls, measures, variants }, chosen) {
  const root = make('table', 'bars');
  const heads = [controls.map((c) => c.label).join(', '), ...measures];
  root.insertRow().append(...heads.map((text) => make('th', '', text)));
  for (const variant of variants) {
    const row = root.insertRow();
    row.setAttribute('aria-selected', variant === chosen);
    row.append(make('th', '', variant.values.join(', ')));
    for (const m of measures) {
      const value = mean(variant.answers[m]), bar = make('i');
      bar.style.width = `${100 * value / Math.max(1, ...variants.map((v) => mean(v.answers[m])))}%`;
      row.insertCell().append(String(value), bar);
    }
  }
  return root;
}
