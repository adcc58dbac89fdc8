// @ts-check
// This module plays rules of suspicion against recorded arrivals of heartbeats.
import { mean, remembered } from './phi.js';

/**
 * @typedef {(silence: number, gaps: number[]) => boolean} Rule
 * @typedef {{from: number, to: number}} Span
 * @typedef {Span & {gaps: number[], died?: number}} Silence It lasts from one arrival to the next.
 * @typedef {{mistakes: Span[], found: Span[], missed: number, time: number}} Score
 *   found has the suspicions of dead nodes, and time is the mean from a death to its suspicion.
 * @typedef {{mistakes: number, missed: number, time: number}} Total
 */

export const inTime = 10; // s within which a death must be found
export const usable = 24; // mistakes at most, which is two for each death
const step = 0.05;        // s between two questions to a rule
const learning = 20;      // number of first gaps, which are not judged
const alike = 0.1;        // s by which a time must be shorter to count as quicker

/**
 * script returns a script in which node2 sends a heartbeat each second, and dies after each of its lives.
 * @param {string[]} lives lines for the time before each death
 */
const script = (...lives) => [
  'cluster 2 rr gossip=1s heartbeat=1s fail=30s', 'await settled', 'calm 1s', lives[0],
  ...lives.flatMap((life, i) => [life, `sleep 0.${2 + 3 * i}s`, 'kill node2', 'sleep 14s', 'restart node2']),
  'sleep 8s', '',
].join('\n');

/** @param {number[]} halts for how many seconds node2 stands still, each time after some seconds of work */
const stutter = (...halts) =>
  `${halts.map((halt) => `sleep 5s\npause node2\nsleep ${halt}s\nresume node2`).join('\n')}\nsleep 2s`;

const steady = 'network peers delay 30% 200ms\nsleep 40s';
const lossy = 'loss 25%\nsleep 40s';

// networks has the scripts that record how node1 hears node2.
export const networks = [
  { name: 'Steady', about: 'some heartbeats are a little late', script: script(steady, steady, steady) },
  { name: 'Lossy', about: 'one message in four is lost', script: script(lossy, lossy, lossy) },
  {
    name: 'Stuttering', about: 'the sender often halts for 2 to 4 s',
    script: script(stutter(3.9, 2.2, 3.3, 2.7, 3.6), stutter(3.1, 4.1, 2.4, 3.7, 2.9), stutter(3.4, 2.1, 4, 2.6, 3.8)),
  },
  {
    name: 'Changing', about: 'steady, then ever longer halts, then steady again',
    script: script('sleep 25s', stutter(1, 1.8, 2.5, 3.1, 3.6, 4, 4.4, 4.7, 5, 5.2, 4.8, 5.1), 'sleep 75s'),
  },
];

/**
 * silences returns the silences in the run of a network's script.
 * @param {import('./flights.js').Event[]} events
 * @returns {Silence[]}
 */
export function silences(events) {
  const deaths = events.filter((e) => e.k === 'act' && e.what === 'kill').map((e) => e.t);
  const times = events.filter((e) => e.k === 'heard' && e.node === 0 && e.m === 'gossip').map((e) => e.t);
  /** @type {number[]} */
  const gaps = [];
  return times.slice(1).flatMap((to, i) => {
    const from = times[i], died = deaths.find((t) => t >= from && t < to), known = gaps.slice(-remembered);
    if (died === undefined) gaps.push(to - from);
    return known.length < learning ? [] : [{ from, to, died, gaps: known }];
  });
}

/**
 * score plays a rule. A suspicion lasts until the next arrival, and is a mistake if the node has not died by then.
 * A suspicion that begins before the death counts as both.
 * @param {Rule} rule
 * @param {Silence[]} recorded
 * @returns {Score}
 */
export function score(rule, recorded) {
  /** @type {Span[]} */
  const mistakes = [];
  /** @type {Span[]} */
  const found = [];
  const times = [];
  let missed = 0;
  for (const { from, to, gaps, died } of recorded) {
    let steps = 1; // a rule may divide by the silence
    while (from + steps * step < to && !rule(steps * step, gaps)) steps++;
    const at = Math.min(to, from + steps * step), lived = died === undefined ? to : died;
    if (at < lived) mistakes.push({ from: at, to: lived });
    if (died === undefined) continue;
    if (at < to) found.push({ from: Math.max(at, died), to });
    if (at > died + inTime) missed++;
    times.push(Math.max(0, at - died));
  }
  return { mistakes, found, missed, time: mean(times) };
}

/**
 * total adds the scores of all networks up. Each network has the same number of deaths.
 * @param {Score[]} scores
 * @returns {Total}
 */
export const total = (scores) => ({
  mistakes: scores.flatMap((s) => s.mistakes).length, missed: scores.reduce((sum, s) => sum + s.missed, 0),
  time: mean(scores.map((s) => s.time)),
});

// limits has all timeouts that differ in their effect, because a rule is asked only once in each step.
export const limits = Array.from({ length: Math.round((inTime + 1) / step) }, (_, i) => i * step);

/**
 * rivalOf returns the index of the timeout that a rule has to beat: the one with the fewest mistakes among those
 * that are as quick as the rule. The rule wins if it makes fewer mistakes, is usable, and finds each death in time.
 * @param {Total} own
 * @param {Total[]} timeouts from the shortest to the longest
 */
export function rivalOf(own, timeouts) {
  const { mistakes } = timeouts.filter((t, i) => i === 0 || t.time <= own.time + alike).slice(-1)[0];
  return timeouts.findIndex((t) => t.mistakes <= mistakes);
}
