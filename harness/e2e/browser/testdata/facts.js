// @ts-check
// This module checks the web UI's state against the facts of a run, and its texts against that state.
import { pattern } from '../../../../internal/viewer/assets/calls.js';
import { headline } from '../../../../internal/viewer/assets/headline.js';
import { History } from '../../../../internal/viewer/assets/history.js';
import { Looks } from '../../../../internal/viewer/assets/looks.js';
import { Dead, Paused, Up } from '../../../../internal/viewer/assets/state.js';
import { verdict } from '../../../../internal/viewer/assets/verdict.js';
import { explain } from '../../../../internal/viewer/assets/why.js';
import { describe, truth } from '../../../../internal/viewer/assets/words.js';

/**
 * @typedef {import('../../../../internal/viewer/assets/looks.js').State} State
 * @typedef {import('../../../../internal/viewer/assets/looks.js').Scene} Scene
 * @typedef {{From: number, To: number, Lists: Record<string, string[]>}} Facts
 * @typedef {(rule: string, holds: unknown, detail: string) => void} Expect
 */

const polling = 0.2;   // s between the harness's questions
const rounding = 2e-6; // s; the stream has whole microseconds

/** @type {(s: State, facts: Facts, expect: Expect) => void} */
function compare(s, { Lists }, expect) {
  const names = (/** @type {(i: number) => unknown} */ test) => s.order.filter(test).map((i) => s.name(i));
  const pairs = (/** @type {(by: number, of: number) => unknown} */ test) =>
    s.order.flatMap((by) => names((of) => by !== of && test(by, of)).map((of) => `${s.name(by)} ${of}`));
  const having = (/** @type {number} */ fate) =>
    [...names((i) => s.fate[i] === fate), ...!s.run.alone && s.monitorFate === fate ? ['monitor'] : []];
  const known = (/** @type {string} */ pair) => (Lists.knows || []).includes(pair); // nodes forget the dead
  const living = [...having(Up), ...having(Paused)];
  const lost = (/** @type {string} */ a, /** @type {string} */ b) => s.faults.drops(a, b);
  const blocked = (/** @type {string} */ a, /** @type {string} */ b) => s.faults.blocks(a, b) || lost(b, a);
  const shown = {
    dead: having(Dead), paused: having(Paused),
    blocked: living.flatMap((a) => living.filter((b) => blocked(a, b)).map((b) => `${a} ${b}`)),
    suspects: pairs((by, of) => s.run.alone ? s.suspects(by, of) : s.ownOpinion(by, of)).filter(known),
    ...s.run.alone ? { declares: pairs((by, of) => s.declares(by, of)).filter(known) } : s.monitorFate !== Dead &&
      { failed: names((i) => s.failed[i]), counted: pairs((by, of) => s.voice[by] && s.suspects(by, of)) },
  };
  for (const [list, items] of Object.entries(shown)) {
    const [got, want] = [items, Lists[list] || []].map((all) => String([...all].sort()));
    expect(list, got === want, `got [${got}], want [${want}]`);
  }
}

/**
 * named returns the nodes in a text such as "node1 to node4" or "node2 and node5".
 * @type {(s: State, text: string) => number[]}
 */
const named = (s, text) => [...text.matchAll(/node(\d+)(?: to node(\d+))?/g)].flatMap(([, first, last = first]) =>
  s.order.filter((i) => s.number(i) >= Number(first) && s.number(i) <= Number(last)));

/**
 * others returns the nodes in a text such as "node2" or "the other 3", as node i sees them.
 * @type {(s: State, i: number, text: string) => number[]}
 */
const others = (s, i, text) =>
  /^the other/.test(text) ? s.order.filter((o) => s.side[o] !== s.side[i]) : named(s, text);

/** @type {(s: State, i: number) => boolean} Without a monitor, the side with most of the nodes goes on deciding. */
function inMajority(s, i) {
  const living = s.order.filter((o) => s.fate[o] !== Dead);
  return s.run.alone && 2 * living.filter((o) => s.side[o] === s.side[i]).length > living.length;
}

const subject = String.raw`((?:node\d+(?:, | and | to )?)+)`;

// In these texts, @ stands for a list of nodes. The claim must hold for each of them.
/** @type {[string, (s: State, i: number, match: string[]) => unknown][]} */
const aboutNodes = [
  ['@ (was|were) (killed|unplugged)', (s, i) => s.fate[i] === Dead],
  ['@ (has|have) left', (s, i) => s.fate[i] === Dead],
  ['@ (was|were) paused', (s, i) => s.fate[i] === Paused],
  ['@ (was|were) cut off from the monitor', (s, i) => s.side[i] !== s.monitorSide],
  ['@ (was|were|is|are) (still )?cut off', (s, i) => !inMajority(s, i)],
  ['@ (was|were) declared failed', (s, i) => s.failed[i]],
  ['@ (was|were) declared failed[^.]*although', (s, i) => s.fate[i] === Up],
  ['“@ failed', (s, i) => s.failed[i]],
  ['No verdict on @', (s, i) => !s.failed[i]],
  ['@ (is|are) back', (s, i) => s.fate[i] === Up && !s.failed[i]],
  ['@ (was|were) (started again|resumed|connected again)', (s, i) => s.fate[i] === Up],
  ['@ (is|are) still declared failed', (s, i) => s.failed[i]],
  ['@ (has|have) fallen silent', (s, i) => s.t - s.beatAt[i] > s.run.fail / 2],
  ['@ (has|have) stopped', (s, i) => s.fate[i] !== Up],
  ['@ (has|have) (declared|no verdict)', (s, i) => s.fate[i] === Up],
  // A death before the split must not hide what a side thinks of the running nodes beyond it.
  ['@ (?:has|have) declared (node[^.]*) failed', (s, i, [, , whom]) =>
    named(s, whom).some((of) => s.fate[of] !== Dead || s.fateAt[of] > s.cutAt) ||
    others(s, i, 'the other').every((of) => s.fate[of] === Dead)],
  ['@ only suspects? (some of )?([^.]*)', (s, i, [, , some, whom]) => s.fate[i] === Up &&
    others(s, i, whom)[some ? 'some' : 'every']((of) => s.suspects(i, of))],
  ['@ (is|are) still dead', (s, i) => s.fate[i] === Dead],
  ['withdrawn its verdict on @', (s, i) => !s.failed[i]],
  ['^@ [^.]*\\. (\\d+) of (\\d+) observers suspect it',
    (s, i, [, , count, of]) => s.count[i] === Number(count) && s.voters(i) === Number(of)],
  ['^@ [^.]*\\. [^.]*(none suspects it|No observer suspects)',
    (s, i) => !s.order.some((by) => s.voice[by] && s.fate[by] === Up && s.ownOpinion(by, i))],
];

/** @type {[RegExp, (s: State, match: string[]) => unknown][]} */
const claims = [
  [/(-?\d+) of (-?\d+)/g, (s, [, count, of]) => Number(count) >= 0 && Number(count) <= Number(of) && Number(of) <= s.n],
  [/undefined|NaN|Infinity|null|unknown after|−[\d.]+ m?s (after|ago|later)|\[object/g, () => false],
  [/All \d+ nodes are alive/g, (s) => s.order.every((i) => s.fate[i] === Up && !s.failed[i])],
  [/All are alive/g, (s) => s.order.every((i) => !s.failed[i] &&
    !(s.run.alone && s.order.some((by) => s.fate[by] === Up && s.declares(by, i))))],
  [/“(All are alive|No node has failed)”/g, (s) => !s.run.alone || s.fate.includes(Up)],
  [/has heard each node/g, (s) => s.order.every((i) => !s.silent(i))],
  [/[Tt]he monitor/g, (s) => !s.run.alone],
  [/are joining/g, (s) => s.t < s.run.fail],
  [/one (\d+) positions ahead/g, (s, [, ahead]) => s.run.protocol !== 'brr' || Math.log2(Number(ahead)) % 1 === 0 ||
    // The nodes' own rings can lack a node of the picture that is down or cut off.
    s.order.some((i) => s.fate[i] !== Up || s.order.some((o) => s.apart(i, o)))],
];
for (const [text, holds] of aboutNodes) {
  claims.push([new RegExp(text.replace('@', subject), 'g'), (s, m) => named(s, m[1]).every((i) => holds(s, i, m))]);
}

const parsed = new Map();
const opinions = new Map();  // by observer and node: when the observer's own opinion last changed
const explained = new Map(); // by node: what the Why panel said of its verdict when that was given

/** @param {string} text */
function claimsIn(text) {
  if (!parsed.has(text)) {
    parsed.set(text, claims.flatMap(([claim, holds]) => text.search(claim) < 0 ? [] :
      [...text.matchAll(claim)].map((match) => ({ rule: claim.source.replace(subject, '@'), holds, match }))));
  }
  return parsed.get(text);
}

/** @type {(scene: Scene, e: any, expect: Expect) => void} */
function read(scene, e, expect) {
  const { history, state: s, t } = scene, looks = new Looks(scene);
  const head = headline(s, false), { says, why } = verdict(scene, false);
  const texts = [head, `${says} ${why}`, pattern(s, t)];
  for (const i of s.order) {
    const count = s.order.filter((by) => by !== i && s.voice[by] && s.suspects(by, i)).length;
    expect('count', s.count[i] === count, `${s.name(i)} has ${s.count[i]}, want ${count}`);
    if (['send', 'end', 'heard', 'beat'].includes(e.k)) continue;
    const panel = explain(history, s, i, t);
    texts.push(truth(s, i), panel.head, ...looks.look(i).notes);
    for (const part of /** @type {any[]} */ (panel.parts)) for (const line of part.lines) texts.push(line.text);
    const trusting = s.missing(i).filter((by) => !s.ownOpinion(by, i));
    const [, vouching = 0] = /(\d+) observers? reports? it alive/.exec(panel.head) || [];
    const [, dissenting = ''] = /"It is not suspected by ([^.]*)/.exec(JSON.stringify(panel.parts)) || [];
    expect('an uncounted suspicion is not denied', Number(vouching) <= trusting.length &&
      named(s, dissenting).every((by) => trusting.includes(by)), `${panel.head} ${dissenting}`);
    const labels = String([truth(s, i), ...looks.look(i).notes]);
    expect('the majority is not cut off', !labels.includes('cut off') || !inMajority(s, i), `${s.name(i)}: ${labels}`);
    const past = JSON.stringify(/** @type {any[]} */ (panel.parts).find((part) => /led to/.test(part.title)));
    if (e.k === 'verdict' && e.node === i) explained.set(i, past);
    const outlived = e.k === 'verdict' && e.node === i && e.failed && history.chronicle.entries.some((x) =>
      x.kind === 'start' && x.event.who === 'monitor' && x.t > s.outage[i].at && x.t < t);
    expect('a report to a new monitor begins no suspicion', !outlived || !/first suspicion|last to/.test(past), past);
    const last = e.k === 'verdict' && e.node === i && /(node\d+) was the last to suspect it, at ([\d.]+)/.exec(past);
    if (last && !s.run.alone) {
      const [by] = named(s, last[1]), began = opinions.get(`${by} ${i}`);
      expect('a late report begins no suspicion',
        !s.ownOpinion(by, i) || Number(last[2]) < began + s.run.heartbeat + polling, `${last[0]}, want ${began}`);
    }
    expect('the past does not change', !s.failed[i] || past === explained.get(i), `${explained.get(i)} became ${past}`);
  }
  if (!['log', 'case'].includes(e.k)) texts.push(describe(e, s));
  for (const text of texts) {
    for (const { rule, holds, match } of claimsIn(text)) expect(rule, holds(s, match), text);
  }
  const pending = s.order.filter((i) => !s.failed[i] && s.fate[i] !== Up && s.outage[i].how !== 'left');
  const [first] = head.split('. ');
  const bad = /killed|unplugged|paused|cut off|separated|silent|left|still|hears|too few/.test(first);
  expect('the worst comes first', bad || !pending.length && !s.deaf && s.monitorFate === Up, head);
  expect('a new failure comes before good news',
    !s.news.nodes.some((i) => s.failed[i]) || !/ back|alive/.test(first), head);
  expect('only a return comes before an old failure',
    !s.failed.includes(true) || !/alive/.test(first) || / back/.test(first), head);
  expect('a return comes before an old failure', !/still declared failed.* back/.test(head), head);
  const measured = e.k === 'case' && e.result && s.results[s.results.length - 1].detection;
  expect('no measured detection is faster than the monitor’s timeout',
    !measured || measured.took >= s.run.fail - s.run.heartbeat - polling, JSON.stringify(measured));
  if (e.k !== 'verdict') return;
  const told = (named(s, head).includes(e.node) || /\d more/.test(head)) &&
    (e.failed ? /failed/ : /back|alive/).test(head);
  // A return may give way to a split, or to a running node that is declared failed.
  const outweighed = !e.failed &&
    (s.run.alone && s.cutAt !== null || s.order.some((i) => s.failed[i] && s.fate[i] === Up) && /failed/.test(head));
  expect('a verdict reaches the headline, unless something worse holds', told || bad || outweighed, head);
  expect('a return is no pending verdict', e.failed || !says.includes(`No verdict on ${s.name(e.node)} `), says);
}

/**
 * check returns the first violation of each rule.
 * @param {string} story
 * @param {Facts[]} facts
 */
export function check(story, facts) {
  const history = /** @type {Scene['history']} */ (new History()), wrong = new Map();
  const events = story.trim().split('\n').map((line) => JSON.parse(line)).filter((e) => e.k !== 'end-of-run');
  history.append(events);
  parsed.clear();
  /** @type {(t: number) => Expect} */
  const at = (t) => (rule, holds, detail) => {
    if (!holds && !wrong.has(rule)) wrong.set(rule, `at ${t} s, ${rule}: ${detail}`);
  };
  let compared = 0;
  events.forEach((e, number) => {
    const state = history.after(number + 1), next = events[number + 1];
    if (e.k === 'opinion') opinions.set(`${e.node} ${e.of}`, e.t);
    if (state.order.length) read({ history, state, t: e.t, chosen: [], nearest: state.nearest() }, e, at(e.t));
    // One step of a process makes several events, so the facts hold after the last event of an instant.
    if (!next || next.t < e.t + 2 * rounding) return;
    const now = facts.find((f) => f.From <= e.t + rounding && e.t + rounding < f.To);
    if (now) compare(state, now, at(e.t));
    if (now) compared++;
  });
  at(0)('enough comparisons', compared > 20, String(compared));
  for (const { From: t, Lists } of facts) { // the harness polls, so it may report a verdict a moment late
    for (const [list, gone] of Object.entries({ 'declared dead': true, 'declared alive': false, forgotten: false })) {
      for (const name of Lists[list] || []) {
        const [i] = named(history.at(t + rounding), name), before = history.at(t - polling);
        const given = events.some((e) => e.k === 'verdict' && e.node === i && e.failed === gone &&
          e.t >= t - polling && e.t <= t + rounding);
        // For the harness, a departure ends with the node's restart, before any judge has heard of that.
        const faults = events.filter((e) => e.k === 'faults' && e.t < t - polling).pop();
        if (list === 'declared alive' && faults && faults.down && faults.down[name] === 'left') continue;
        at(t)(list, given || before.failed[i] === gone || list === 'forgotten' && !history.at(t + rounding).failed[i],
          `the page disagrees about ${name}`);
      }
    }
  }
  return [...wrong.values()];
}
