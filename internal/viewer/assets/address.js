// This module reads and writes the fragment of the page's address (after #), which links to a
// moment: #protocol=rr&nodes=8&seed=7&t=21.4&node=6&speed=2. The page reports invalid parts and
// ignores them.
import { readActs } from './journal.js';
import { readPlay } from './sandbox.js';

export const longest = 20_000; // characters of a value

const number = (low, high, whole) => (text) => {
  const n = Number(text);
  if (text.trim() === '' || !Number.isFinite(n) || n < low || n > high || (whole && !Number.isInteger(n))) {
    return { wrong: `want a ${whole ? 'whole ' : ''}number from ${low} to ${high.toLocaleString('en')}` };
  }
  return { value: n };
};
const oneOf = (...words) => (text) =>
  words.includes(text) ? { value: text } : { wrong: `want ${words.slice(0, -1).join(', ')} or ${words.at(-1)}` };

const anyText = (text) => ({ value: text });
const protocol = (text) => /^[\w+:=,.-]{1,100}$/.test(text) ? { value: text } : { wrong: 'want a name such as brr' };

/** @param {string} text the first and the last second of the timeline, such as 3_9.5 */
function zoom(text) {
  const times = text.split('_').map((part) => number(-1e9, 1e9, false)(part).value ?? NaN), [from, to] = times;
  if (times.length === 2 && to - from >= 0.04) return { value: { from, to } };
  return { wrong: 'want two times in rising order, such as 3_9.5' };
}

const fields = {
  lesson: number(0, 999, true),
  step: oneOf('predict', 'run', 'compare', 'change', 'watch', 'play'),
  guess: anyText,
  tool: oneOf('kill', 'pause', 'partition'),
  rule: anyText,
  variant: number(1, 999, true),
  protocol,
  nodes: number(1, 16384, true),
  seed: (text) => /^\d{1,20}$/.test(text) ? { value: text } : { wrong: 'want a whole number' },
  other: protocol,
  scale: number(0.1, 50, false),
  fail: number(0.1, 3600, false),
  delay: number(0, 10_000, false),
  drift: number(0, 100_000, true),
  t: number(-1e9, 1e9, false),
  node: number(1, 16384, true),
  speed: number(0.1, 50, false),
  theme: oneOf('light', 'dark'),
  type: oneOf('normal', 'large'),
  script: (text) => /^[\w-]{1,60}$/.test(text) ? { value: text } : { wrong: 'want the name of a script of the lab’s list' },
  panel: oneOf('node', 'cases', 'log', 'table', 'lab', 'none'),
  zoom,
  lanes: oneOf('all', 'few'),
  addresses: oneOf('on', 'off'),
  play: readPlay,
  acts: readActs,
  form: anyText,  // fields of the lab that are not applied yet
  text: anyText,  // the script of the run
  draft: anyText, // the script in the editor, if it is another one
};

// read parses the fragment and returns {values, complaints}.
export function read(hash) {
  const values = {}, complaints = [];
  for (const part of hash.replace(/^#/, '').split('&').filter(Boolean)) {
    const [rawKey, ...rest] = part.split('=');
    const key = decode(rawKey), text = decode(rest.join('='));
    if (!Object.hasOwn(fields, key)) {
      complaints.push(`unknown setting “${key}”: want one of ${Object.keys(fields).join(', ')}`);
      continue;
    }
    const got = text.length > longest ? { wrong: `want ${longest.toLocaleString('en')} characters at most` } :
      fields[key](text);
    if (got.wrong) complaints.push(`${key} is “${text.length > 60 ? `${text.slice(0, 59)}…` : text}”: ${got.wrong}`);
    else values[key] = got.value;
  }
  return { values, complaints };
}

function decode(text) {
  try { return decodeURIComponent(text); } catch { return text; }
}

export function write(values) {
  return '#' + Object.keys(fields).filter((k) => values[k] !== undefined && values[k] !== null && values[k] !== '')
    .map((k) => `${k}=${encodeURIComponent(values[k])}`).join('&');
}

// disagreements returns a message for each value of a link that does not match the shown run.
export function disagreements(values, state) {
  const out = [];
  const run = state.run;
  if (!run) return out;
  if (values.protocol && run.protocol && values.protocol !== run.protocol) {
    out.push(`the link is for ${values.protocol}, but this run uses ${run.protocol}`);
  }
  if (values.nodes && state.n && values.nodes !== state.n) {
    out.push(`the link is for ${values.nodes} nodes, but this run has ${state.n}`);
  }
  if (values.seed && run.seed && values.seed !== String(run.seed)) {
    out.push(`the link is for seed ${values.seed}, but this run has seed ${run.seed}`);
  }
  if (values.node && values.node > state.n) out.push(`there is no node ${values.node}: this run has ${state.n}`);
  return out;
}
