// @ts-check
// The picture and its legend use the same signs, in the course and in the view of a run. Each colour has one meaning:
// blue is a message or its news, orange fills or names a suspected node, red is a verdict, green a return, purple the
// watched node, and grey or black a fault.
import { drawn, make } from './dom.js';

const dot = 'M-7,0a7,7 0 1 0 14,0a7,7 0 1 0 -14,0';
const disc = 'M-9,0a9,9 0 1 0 18,0a9,9 0 1 0 -18,0';
const pill = 'M-6,-5h12a5,5 0 0 1 0,10h-12a5,5 0 0 1 0,-10z';
const square = 'M-6,-6h12v12h-12z';

/** @type {Record<string, [shape: string, meaning: string]>} */
export const signs = {
  bar: ['M-3,-10h6v20h-6z', 'a node'],
  message: [dot, 'message'],
  ping: [dot, 'ping'],
  'ping-ack': [square, 'answer'],
  'ping-req': ['M0,-9L9,7H-9z', 'request to ping'],
  'ping-nack': [square, '“no answer yet”'],
  suspicion: ['M0,-10L10,0L0,10L-10,0z', 'carries the suspicion'],
  refutation: ['M-3,-9h6v6h6v6h-6v6h-6v-6h-6v-6h6z', 'carries “I am alive”'],
  refused: ['M-7,-7L7,7M7,-7L-7,7', 'refused'],
  unanswered: [dot, 'no answer'],
  waits: ['M-4,-8V8M4,-8V8', 'accepted, not read'],
  beat: ['M-3.5,0a3.5,3.5 0 1 0 7,0a3.5,3.5 0 1 0 -7,0', 'heartbeat to the monitor'],
  cut: ['M-9,0H9', 'cut'],
  lossy: ['M-9,0H9', 'loses messages'],
  timer: ['M0,-8A8,8 0 1 1 -8,0', 'timer'],
  subject: [disc, 'watched node'],
  suspects: [pill, '“6?”: suspects node6'],
  suspected: ['M-9,0a9,9 0 1 0 18,0z', 'how many suspect it'],
  knows: [disc, 'has the news'],
  down: [disc, 'dead or frozen'],
  silent: [disc, 'no heartbeat'],
  failed: [disc, 'declared failed'],
  back: [disc, 'is back'],
  aware: [pill, '“6✓”: knows that node6 is back'],
  pointed: [disc, 'meant by the caption'],
  mistake: [square, 'mistake'],
};

/**
 * suspecting returns the tag of an observer that suspects the nodes with these numbers, such as "2, 5–8?".
 * @param {number[]} numbers in rising order
 */
export function suspecting(numbers) {
  const firsts = numbers.filter((n, k) => numbers[k - 1] !== n - 1);
  const lasts = numbers.filter((n, k) => numbers[k + 1] !== n + 1);
  const runs = firsts.map((n, k) => n === lasts[k] ? n : `${n}–${lasts[k]}`);
  const names = runs.length > 2 ? `${numbers.length} nodes` : runs.join(', ');
  return { kind: 'suspects', text: `${names}?`, said: `suspects ${names}` };
}

/**
 * legendEntry returns a sign with its meaning.
 * @param {string} name
 * @param {string} [meaning] in place of the usual one
 */
export function legendEntry(name, meaning = signs[name][1]) {
  const entry = make('li');
  drawn(drawn(entry, 'svg', { viewBox: '-11 -11 22 22' }), 'path', { 'data-sign': name, d: signs[name][0] });
  entry.append(meaning);
  return entry;
}
