// @ts-check
// This module compares the Why panel with the answer of replay why, at each verdict. It reads the texts of both.
import { History } from '../../../../internal/viewer/assets/history.js';
import { explain } from '../../../../internal/viewer/assets/why.js';

/**
 * @typedef {{name: string, via: string, last: boolean} & Record<'heard' | 'beat' | 'since' | 'declared', number>} Row
 * @typedef {(fact: string, agree: unknown) => void} Expect
 */

const rounding = 0.0056; // s; the panel has two decimals, and replay has three

/** @type {(a: string | number, b: string | number) => boolean} */
const same = (a, b) => Math.abs(Number(a) - Number(b)) <= rounding;
/** @type {(text: string, pattern: RegExp) => string[]} */
const find = (text, pattern) => (pattern.exec(text) || []).slice(1);

/**
 * rowsOf returns the table of observers. A value that it lacks is NaN.
 * @type {(answer: string) => Row[]}
 */
const rowsOf = (answer) =>
  [...answer.matchAll(/^(node\d+) (\S+ s|-|unknown|not recorded) (\d+|-) (-|\S+(?= \())(?: \(\S+\))? (.*)$/gm)]
    .map(([, name, heard, beat, via, rest]) => ({
      name, heard: parseFloat(heard), beat: Number(beat), via, since: parseFloat(rest),
      declared: Number(find(rest, / (\S+) s$/)[0]), last: rest.includes(', the last'),
    }));

/** @type {(panel: string, answer: string, expect: Expect) => void} */
function comparePaths(panel, answer, expect) {
  const [subject] = find(answer, /(node\d+)/), hops = [...answer.matchAll(/^(\S+) s (node\d+) to (node\d+), /gm)];
  const steps = [...panel.matchAll(/→ (node\d+) at (\S+) s/g)];
  // SWIM and plug-ins also relay what a member knows from the provider's list. Such news has no heartbeat.
  const relayed = /^\S+ s node\d+ to node\d+, (ping|members)/m.test(answer) &&
    !/hear of it was node\d+, heartbeat/.test(answer);
  expect('a path begins at the node',
    !/no\. \d+: … →/.test(panel) && (relayed || !hops.length || hops[0][2] === subject));
  // replay gives no path if a new monitor has not heard all observers.
  expect('both have a path', !steps.length || hops.length || answer.includes('the monitor restarted'));
  // The panel has the path to the last observer to suspect the node, and replay that to the last one to hear of it.
  if (!steps.length || !hops.length || steps[steps.length - 1][1] !== hops[hops.length - 1][3]) return;
  expect('the path', steps.length === hops.length && panel.includes('… →') === (hops[0][2] !== subject) &&
    steps.every(([, to, at], k) => to === hops[k][3] && same(at, hops[k][1])));
}

/** @type {(panel: string, rows: Row[], expect: Expect) => void} */
function compareLastObserver(panel, rows, expect) {
  const [name, at] = find(panel, /(node\d+) was the last to suspect it, at (\S+) s/);
  const row = rows.find((r) => r.name === name);
  expect('the last observer', name ? row : !rows.some((r) => r.last));
  if (!row) return;
  expect('the last suspicion', same(at, row.since) && !rows.some((r) => r.since > row.since + rounding));
  expect('the observer that is marked as the last', rows.every((r) => !r.last || r === row));
  const [heard, via = 'itself'] = find(panel, /last heard of it at (\S+) s, (?:directly|through (node\d+))/);
  expect('its last news', heard ? same(heard, row.heard) && via === row.via : Number.isNaN(row.heard));
  expect('its last heartbeat', Object.is(Number(find(panel, /its heartbeat no\. (\d+)/)[0]), row.beat));
}

/** @type {(panel: string, answer: string, expect: Expect) => void} */
function compare(panel, answer, expect) {
  expect('the verdict', same(find(panel, /Declared failed at (\S+) s/)[0], find(answer, /failed at (\S+) s/)[0]));
  comparePaths(panel, answer, expect);
  if (panel.includes('the monitor restarted')) return; // the panel then names no observer
  // The panel has the observers that the monitor has counted. replay also lists the others.
  const uncounted = [...answer.matchAll(/^(node\d+)\b.* (?:did not count it|was not counted)/gm)].map(([, name]) => name);
  const rows = rowsOf(answer).filter((row) => !uncounted.includes(row.name));
  compareLastObserver(panel, rows, expect);
  const [beat, first, at, count] = find(panel, /got was no\. (\d+): (node\d+) got it first, at (\S+) s, and (\d+)/);
  const holders = rows.filter((r) => r.beat === Math.max(...rows.map((o) => o.beat || 0)));
  // After a restart of the monitor, replay does not say which observers were not counted.
  const sameCount = answer.includes('the monitor restarted') ? holders.length >= Number(count) :
    holders.length === Number(count);
  expect('the newest heartbeat', !beat || sameCount &&
    holders.some((r) => r.name === first && r.beat === Number(beat)) &&
    holders.every((r) => r.heard >= Number(at) - rounding));
  const [earliest, latest] = find(panel, /declared it failed at (\S+) s, and the last at (\S+) s/);
  const declared = rows.map((r) => r.declared);
  expect('the verdicts of the nodes',
    !earliest || same(earliest, Math.min(...declared)) && same(latest, Math.max(...declared)));
}

/**
 * check returns the first difference about each fact.
 * @param {string} story
 * @param {Record<number, string[]>} answers by node, with one part for each verdict
 */
export function check(story, answers) {
  const history = new History(), wrong = new Map(), events = story.trim().split('\n').map((line) => JSON.parse(line));
  history.append(events);
  events.forEach((e, number) => {
    if (e.k !== 'verdict' || !e.failed) return;
    const { head, parts } = explain(history, history.after(number + 1), e.node, e.t);
    const lines = /** @type {any[]} */ (parts).flatMap((part) => part.lines).flatMap((l) => [l.text, l.detail]);
    const panel = [head, ...lines].filter(Boolean).join('\n').replace(/−/g, '-');
    const answer = answers[e.node].shift() || '';
    compare(panel, answer, (fact, agree) => {
      if (!agree && !wrong.has(fact)) wrong.set(fact, `Why, ${fact}: the panel says\n${panel}\nand replay${answer}`);
    });
  });
  return [...wrong.values()];
}
