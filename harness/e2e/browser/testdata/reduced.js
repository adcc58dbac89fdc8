// @ts-check
// This module checks what the web UI says with a reduced source against the full record of the same run. Each clause
// must also be in the full view, or be a known claim that holds in the full record. So a new sentence needs a claim.
import { headline } from '../../../../internal/viewer/assets/headline.js';
import { History } from '../../../../internal/viewer/assets/history.js';
import { Looks } from '../../../../internal/viewer/assets/looks.js';
import { Up } from '../../../../internal/viewer/assets/state.js';
import { verdict } from '../../../../internal/viewer/assets/verdict.js';
import { explain } from '../../../../internal/viewer/assets/why.js';
import { capital, describe, pair, question, tableRow, truth } from '../../../../internal/viewer/assets/words.js';

/**
 * @typedef {import('../../../../internal/viewer/assets/looks.js').State} State
 * @typedef {import('../../../../internal/viewer/assets/looks.js').Scene} Scene
 * @typedef {object} Claim a clause of the reduced view, and the full record at that time
 * @property {State} s
 * @property {number} t
 * @property {number} i the node that the clause is about
 * @property {number} of the node whose panel has the clause, or the subject of the headline's previous clause
 * @property {number[]} n the clause's numbers
 * @property {number} late seconds by which the source may notice a change late
 * @property {any[]} events
 * @property {Scene['history']} history
 */

const nodePolling = 0.401; // s between the harness's questions to nodes without a monitor
const rounding = 0.06; // s; times have one decimal, and two sources may round them differently

/** @type {(a: number, b: number, late?: number) => boolean} */
const near = (a, b, late = 0) => a >= b - rounding && a <= b + rounding + late;
/** @type {(c: Claim, i?: number) => number} */
const age = ({ s, t, i }, node = i) => s.beatAt[node] === null ? Infinity : t - s.beatAt[node];
/** @type {(c: Claim, i?: number) => boolean} A source that knows no faults learns of a death only by the silence. */
const heard = (c, i = c.i) => Math.min(age(c, i), c.t - c.s.rejoinedAt[i] - c.late) < c.s.run.fail;
/** @type {(c: Claim) => boolean} */
const quiet = (c) => age(c) > c.s.run.fail / 2 - rounding;
/** @type {(c: Claim) => boolean} */
const counts = ({ s, of, n }) => s.count[of] === n[0] && s.voters(of) === n[1];
/** @type {(c: Claim) => number[]} */
const suspicions = ({ s, of, events }) => events // their beginnings before the verdict
  .filter((e) => e.k === 'cell' && e.suspect && e.of === of && e.t <= s.verdictAt[of]).map((e) => e.t);
/** @type {(c: Claim) => number} */
const beatBeforeVerdict = ({ s, of, events }) =>
  events.filter((e) => e.k === 'beat' && e.node === of && e.t <= s.verdictAt[of]).pop().t;
/** @type {(c: Claim) => number} */
const detection = (c) => c.s.verdictAt[c.of] - beatBeforeVerdict(c);
/**
 * seen reports whether the harness can have seen a new verdict of the nodes at this time. Its polls miss a brief
 * withdrawal, and see one between a resume and a pause in the same instant, which the records do not show.
 * @type {(c: Claim, i: number, at: number) => boolean}
 */
const seen = ({ s, events, late }, i, at) => s.run.alone && s.failed[i] && events.some((e) =>
  e.k === 'verdict' && e.node === i && e.failed && near(at, e.t, late) ||
  e.what === 'resume' && e.t > s.verdictAt[i] && near(at, e.t));
/** @type {(c: Claim, i: number) => boolean} */
const seenAfterOutage = (c, i) => c.history.chronicle.deaths.some((d) => d.node === i && seen(c, i, d.at + c.n[0]));

// In these patterns, @ stands for a list of nodes, and # for a number. The claim must hold for each node in the list.
/** @type {[string, (c: Claim) => unknown][]} */
const claims = [
  // These clauses say what the source does not know, or what follows from another clause.
  ['The time of .* is not known|.* not recorded|It cannot tell whether they have died or it is cut off.*', () => true],
  ['so it .*|Why is @ suspected\\?|The monitor waits until the other nodes know it|Python', () => true],
  ['The verdict waits until that has lasted for T_fail|No node is known yet', () => true],

  ['The monitor hears none of # nodes?', ({ s }) => s.deaf && s.order.every((i) => s.failed[i] || s.silent(i))],
  ['The monitor (hears only # of #|has heard too few) nodes', ({ s }) => s.deaf],
  ['It hears fewer than half of the nodes|“I hear too little”', ({ s }) => s.deaf],
  ['The monitor hears ((all )?#( of #)? nodes|both nodes|the only node)|“# nodes? (is|are) alive”',
    (c) => c.s.order.filter((i) => heard(c, i)).length >= (c.n[0] || 1) && !c.s.failed.includes(true)],
  ['“All are alive”|The monitor has declared no node failed', ({ s }) => !s.failed.includes(true)],
  ['(It|Some are suspected, but it) has heard each node in the last # s',
    (c) => c.s.order.every((i) => c.s.beatAt[i] === null || heard(c, i))],
  ['# nodes are still declared failed', ({ s, n }) => s.failed.filter(Boolean).length >= n[0]],
  ['“No node has reported yet”', ({ s }) => s.order.every((i) => s.beatAt[i] === null)],
  ['“# nodes failed”', ({ s, n }) => s.failed.filter(Boolean).length === n[0]],
  ['“@ failed”|@ (is|are) (still )?declared failed|failed|declared failed',
    ({ s, i }) => s.failed[i]],
  ['(Declared|@ (was|were) declared) failed( before this view began| while this view had no news)?', ({ s, i }) => s.failed[i]],
  ['Why is @ failed\\?', ({ s, i }) => s.failed[i]],
  ['Disagree with the monitor: @ considers? it (failed|alive), for # s now',
    ({ s, i, of }) => s.disagreesSince(i, of) !== null],
  ['“No verdict on @ yet”|It has withdrawn its verdict on @|Not declared failed', ({ s, i }) => !s.failed[i]],
  ['@ was declared failed (?:about )?# s after the last heartbeat|verdict (?:about )?# s after the last heartbeat',
    (c) => c.s.failed[c.of] && near(c.n[0], detection(c) - c.late / 2, 2 * c.late)],
  ['@ were declared failed, the last (about )?# s after the last heartbeat', ({ s, i }) => s.failed[i]],
  ['Declared failed at # s', ({ s, i, n, late }) => s.failed[i] && near(n[0], s.verdictAt[i], late)],
  ['first suspicion # s after the last heartbeat',
    (c) => suspicions(c).some((t) => near(c.n[0], t - beatBeforeVerdict(c)))],
  ['the monitor restarted at # s and .* this verdict # s later',
    ({ s, of, n }) => near(n[0], s.monitorRestartedAt) && near(n[1], s.verdictAt[of] - s.monitorRestartedAt)],
  ['last one # s later', (c) => suspicions(c).some((a) => suspicions(c).some((b) => near(c.n[0], b - a)))],
  ['verdict # s after that', (c) => suspicions(c).some((t) => near(c.n[0], c.s.verdictAt[c.of] - t))],
  ['@ was the last to suspect it, at # s', ({ history, s: present, i, of, n }) => {
    const s = /** @type {State} */ (history.past(present.verdictEvent[of] + 1));
    /** @type {number[]} */
    const observers = history.event(present.verdictEvent[of]).by;
    return near(n[0], s.suspectsSince(i, of)) &&
      observers.every((o) => !s.suspects(o, of) || s.suspectsSince(o, of) <= s.suspectsSince(i, of));
  }],
  ['it had last heard of it at # s, (directly|through @)',
    ({ s, of, n }) => s.order.map((by) => s.heardAt(by, of)).some((at) => at !== null && near(n[0], at))],

  ['@ (has|have) fallen silent|No heartbeat from @|silent|Silent|Why is @ silent\\?', quiet],
  ['No heartbeat from (it|them)(, and no observer reports (it|them) alive)?', ({ s }) => s.failed.includes(true)],
  ['The other suspected nodes still send theirs', (c) => c.s.order.every((i) => c.s.failed[i] || heard(c, i))],
  ['@ (is|are) back|back|Back|alive|Alive|Why is @ alive\\?|It has withdrawn its verdict on @, which it hears again',
    (c) => !c.s.failed[c.i] && (heard(c) || age(c) === Infinity || c.s.fate[c.i] === Up)],
  ['@ (was|were) (killed|unplugged|paused)', ({ s, i }) => s.fate[i] !== Up],
  ['@ (was|were) cut off from the monitor', ({ s, i }) => s.cutOff(i)],
  ['(Everything that|#% of what) .* is lost|Calls from .*', ({ s }) => s.faults.links.length],
  ['A failed node is back', ({ s }) => s.testcase],
  ['# of # nodes know that @ is back', ({ s, i, n, events }) => s.testcase && events.some((e) =>
    (e.returns || []).some((/** @type {any} */ r) => r.node === i && r.aware.length >= n[0]))],
  ['Waiting for @|knows that @ is back|(the other nodes knew it|the test case ended) .*|@ is back, but .*',
    ({ s }) => s.testcase || s.results.length],
  ['(last heartbeat at the monitor )?# s ago', (c) => near(c.n[0], age(c))],
  ['none yet|no heartbeat at the monitor is known', (c) => age(c) === Infinity],

  ['(suspected by )?# of # observers?( suspect it)?|# of #', counts],
  ['All # observers suspect it', ({ s, of, n }) => s.count[of] === n[0] && s.voters(of) === n[0]],
  ['The only observer suspects it', ({ s, of }) => s.count[of] === 1 && s.voters(of) === 1],
  ['Each is suspected by (# to )?# of # observers?', ({ s, of, n }) => s.count[of] >= n[0]],
  ['suspected', ({ s, i }) => s.count[i] > 0],
  ['No observer reports a suspicion', ({ s, of }) => s.count[of] === 0],
  ['# nodes? suspects? (it|some of them), but the monitor counts no suspicion yet', ({ s, of }) => s.count[of] === 0],
  ['no other observer counts now', ({ s, i }) => s.voters(i) === 0],
  ['# observers? reports? no suspicion|Waiting for # more observers to suspect it',
    ({ s, of, n }) => s.missing(of).length === n[0]],
  ['no observer reports it alive', ({ s, i }) => s.missing(i).length === 0],
  ['@ reports no suspicion of it|Waiting for @ to suspect it|Observers that do not suspect it: @',
    ({ s, i, of }) => !s.suspects(i, of)],
  ['In the monitor’s matrix it is not suspected by @ now', ({ s, i, of }) => !s.suspects(i, of)],
  ['But the monitor keeps a verdict until .*', ({ s, of }) => s.failed[of]],
  ['The matrix lacks some suspicions, .*', ({ s }) => s.order.some((i) => s.failed[i] && s.missing(i).length)],
  ['@ has not heard of it', ({ s, i, of }) => s.heardAt(i, of) === null],
  ['Observers that suspect it: @( \\(of these .*)?', ({ s, i, of }) => s.suspects(i, of)],
  ['suspects @', ({ s, i, of }) => s.suspects(of, i) || s.ownOpinion(of, i)],
  ['cell: @ reports no suspicion of it', ({ s, i, of }) => !s.suspects(i, of)],
  ['cell: @ suspects it', ({ s, i, of }) => s.suspects(i, of)],
  ['cell: @ has suspected it since # s',
    ({ s, i, of, n, late, events }) => s.suspects(i, of) && // a poll can miss that a suspicion has ended briefly
      (near(n[0], s.suspectsSince(i, of), late) || late && events.some((e) => e.by === i && near(n[0], e.t, late)))],

  // Without a monitor, a view that lacks records has the verdicts that the harness saw, and counts the recorded nodes.
  ['“No verdict”', ({ s }) => !s.failed.includes(true)],
  ['No node is running', ({ s }) => !s.fate.includes(Up)],
  ['The cluster still considers (it|them) failed', ({ s, of }) => s.failed[of]],
  ['unknown', ({ s }) => s.run.alone],
  ['Suspected by # of # recorded nodes?|# of #',
    ({ s, of, n }) => s.run.alone && n[0] <= s.count[of] && n[1] - n[0] <= s.missing(of).length],
  ['(@ was declared failed|verdict) # s after the (death|pause|cut|departure)', (c) => seenAfterOutage(c, c.i)],
  ['@ were declared failed, the last # s after the (death|pause|cut|departure)',
    (c) => c.s.failed[c.i] && c.s.order.some((o) => seenAfterOutage(c, o))],
  ['(Declared failed|@ was declared failed again) at # s', (c) => seen(c, c.i, c.n[0])],
  ['@ were declared failed again at # s', (c) => c.s.failed[c.i] && c.s.order.some((o) => seen(c, o, c.n[0]))],
  ['#% of the messages between nodes are lost', ({ s, n }) => near(n[0], 100 * s.faults.loss)],
  ['Since # s, the (nodes no longer agree that .*|cluster no longer knows .*)',
    ({ s, of, n, late }) => !s.failed[of] && s.order.some((o) => near(n[0], s.verdictAt[o], late))],
  ['@ (was|were|is|are) (started again|resumed|connected again|heard again)', ({ s, i }) => s.fate[i] === Up],
  ['@ (was|were|is|are) (still )?(cut off|separated)( from the others)?', ({ s, i }) => s.cutOff(i)],
  ['@ (is|are) still (dead|gone|paused)|@ (has|have) left the cluster', ({ s, i }) => s.fate[i] !== Up],
  ['Disagree with the others: @ considers? it (failed|alive), for # s now',
    ({ s, i, of }) => s.declares(i, of) !== s.failed[of]],
  ['for # s it has considered @ (failed|alive), unlike the others',
    ({ s, i }) => s.order.some((by) => by !== i && s.declares(by, i) !== s.failed[i])],
  ['All # nodes are alive(, though .*)?', ({ s }) => s.order.every((i) => s.fate[i] === Up && !s.failed[i])],
];

/** @type {(_: string, place: number) => string} */
const list = (_, place) => String.raw`(?<nodes${place}>(?:node\d+(?:, | and | to )?)+(?:\d+ more)?)`;
const patterns = claims.map(([text, holds]) => ({
  text, holds, pattern: new RegExp(`^(?:${text.replace(/@/g, list).replace(/#/g, String.raw`[\d.]+`)})$`),
}));

/** @type {(s: State, text: string) => number[]} */
const named = (s, text) => [...text.matchAll(/node(\d+)(?: to node(\d+))?/g)].flatMap(([, first, last = first]) =>
  s.order.filter((i) => s.number(i) >= Number(first) && s.number(i) <= Number(last)));

/**
 * clauses splits a text. It gives all durations in seconds.
 * @param {string} text
 */
const clauses = (text) => text.replace(/(\d+) ms/g, (_, ms) => `${ms / 1000} s`)
  .replace(/(\d+) min (\d+) s/g, (_, min, s) => `roughly ${60 * min + Number(s)} s`)
  .replace(/^(Silent|Alive|Back|.*declared failed): /, '$1; ')
  .replace(/ back: /, ' back; ').split(/\.(?: |$)|; |, (?=so it |last one |verdict )/).filter(Boolean);

/**
 * panelTexts returns the texts of a node's Why panel, and of the tooltips in its column of the matrix.
 * @type {(scene: Scene, i: number) => string[]}
 */
function panelTexts({ history, state: s, t }, i) {
  const { head, parts } = explain(history, s, i, t);
  /** @type {(title: string, line: {node?: number, text: string}) => string} A mere list of nodes needs its title. */
  const sentence = (title, { node, text }) => {
    if (node !== undefined || !text.startsWith('node')) return text;
    return title.startsWith('Have ') ? `Waiting for ${text}` : / itself /.test(title) ? `suspects ${text}` :
      `${title}: ${text}`;
  };
  const lines = /** @type {{title: string, lines: {text: string}[]}[]} */ (parts)
    .flatMap((part) => part.lines.map((line) => sentence(part.title, line)));
  const cells = s.order.filter((by) => by !== i)
    .map((by) => `cell: ${pair(history, s, by, i, t).replace(` ${s.name(i)}`, ' it')}`);
  return [question(s, i), truth(s, i), head, ...lines, ...cells];
}

/**
 * texts returns the clauses of all that the page says, by view. A view of one node has the node in its name.
 * @param {Scene} scene
 * @param {string} suffix of the nodes' names, which is left out
 */
function texts(scene, suffix) {
  const { state: s, t } = scene, looks = new Looks(scene), { says, why } = verdict(scene, false);
  const short = (/** @type {string} */ text) => suffix ? text.split(suffix).join('') : text;
  /** @type {Map<string, string[]>} */
  const all = new Map([['headline', [headline(s, false)]], ['verdict', [says, why]]]);
  for (const i of s.order) {
    const { is, notes, tag } = looks.look(i), name = short(s.name(i));
    const tags = !tag ? [] : tag.kind === 'aware' ? [String(tag.said)] :
      looks.candidates(i).filter((of) => looks.suspects(i, of)).map((of) => `suspects ${s.name(of)}`);
    all.set(`picture ${name}`, [is, ...notes, ...tags]);
    all.set(`table ${name}`, tableRow(s, i, t).slice(0, 4).flatMap((cell) => cell.split(/ \(|\)/)));
    all.set(`Why ${name}`, panelTexts(scene, i));
  }
  return new Map([...all].map(([view, said]) => [view, said.map(short).flatMap(clauses)]));
}

/**
 * refuted returns the rule that a clause breaks, or '' if one of the claims supports it.
 * @type {(clause: string, record: Omit<Claim, 'i' | 'n'>) => string}
 */
function refuted(clause, record) {
  const plain = clause.replace('roughly ', ''), fitting = patterns.filter(({ pattern }) => pattern.test(plain));
  const numbers = (plain.replace(/node\d+|\d+ more(?! observers)/g, '').match(/\d[\d.]*/g) || []).map(Number);
  const readings = plain === clause ? [numbers] : Array.from({ length: 11 }, (_, k) => [numbers[0] - 0.5 + k / 10]);
  const supported = fitting.some(({ pattern, holds }) => {
    const nodes = Object.values(/** @type {RegExpExecArray} */ (pattern.exec(plain)).groups || {}).find(Boolean);
    const subjects = nodes ? named(record.s, nodes) : [record.of];
    return subjects.every((i) => readings.some((n) => holds({ ...record, i, n })));
  });
  return supported ? '' : fitting.length ? fitting[0].text : `no claim for ${clause.replace(/[\d.]+/g, '#')}`;
}

/**
 * contradictions returns the clauses of a reduced view that the full record does not support.
 * @param {Map<string, string[]>} reduced
 * @param {Map<string, string[]>} full
 * @param {Omit<Claim, 'i' | 'of' | 'n'>} record
 * @returns {string[][]} pairs of a rule and a text
 */
function contradictions(reduced, full, record) {
  return [...reduced].flatMap(([view, said]) => {
    const [own] = named(record.s, view), known = full.get(view) || [];
    let of = own;
    return said.flatMap((clause) => {
      const [first] = named(record.s, clause);
      if (own === undefined && first !== undefined && !clause.startsWith('Waiting')) of = first;
      const rule = known.includes(clause) ? '' : refuted(clause, { ...record, of });
      return rule ? [[rule, `${view} says “${clause}” (${rule}), the full view “${known.join('; ')}”`]] : [];
    });
  });
}

/**
 * omissions returns what a view must show with any source, and does not. The headline must begin with the worst.
 * @param {Map<string, string[]>} said
 * @param {State} s of the full record
 * @returns {string[][]} pairs of a rule and a text
 */
function omissions(said, s) {
  const head = said.get('headline') || [];
  const picture = (/** @type {number} */ i) => said.get(`picture ${s.name(i)}`) || [];
  const silent = s.order.filter((i) => s.fate[i] !== Up && !s.failed[i] && s.beatAt[i] !== null && s.silent(i) &&
    !s.returning(i) && s.t - s.rejoinedAt[i] >= s.run.fail / 2); // the monitor cannot know of a kill just after a start
  const failed = s.order.filter((i) => s.failed[i]);
  /** @type {Record<string, unknown>} */
  const rules = {
    'a deaf monitor leads the headline': !s.deaf || /^The monitor (hears (none|only)|has heard too few)/.test(head[0]),
    'a silence leads the headline': s.deaf || !silent.length ||
      /silent|killed|unplugged|paused|left|cut off|still/.test(head[0]),
    'a failure comes before calm': s.deaf || !failed.length || !/alive$|^The monitor hears/.test(head[0]),
    'a return hides no failure': !failed.length || !/ back$/.test(head[0]) ||
      /failed/.test(String(said.get('verdict'))),
    'a silent node looks silent': silent.every((i) => picture(i).some((c) => /silent|dead|unplugged|paused|left/.test(c))),
    'a failed node looks failed': failed.every((i) => picture(i).includes('failed')),
    'no green tag hides a suspicion': s.order.every((by) => !picture(by).some((c) => /^knows/.test(c)) ||
      !silent.some((i) => s.voice[by] && s.suspects(by, i) && s.ownOpinion(by, i))),
  };
  return Object.entries(rules).filter(([, holds]) => !holds).map(([rule]) =>
    [rule, `want: ${rule}; got “${head.join('. ')}” and ${s.order.map((i) => `[${picture(i)}]`).join('')}`]);
}

/** @param {string} stream */
function historyOf(stream) {
  const history = /** @type {Scene['history']} */ (new History());
  history.append(stream.trim().split('\n').map((line) => JSON.parse(line)).filter((e) => e.k !== 'end-of-run'));
  return history;
}

/** @type {(history: Scene['history'], t: number) => Scene} */
function sceneAt(history, t) {
  const state = history.at(t);
  return { history, state, t, chosen: [], nearest: state.nearest() };
}

/**
 * moments returns when a view is checked: after each instant that changes a conclusion, and at intervals.
 * @param {any[]} events
 */
function moments(events) {
  /** @type {number[]} */
  const all = [];
  const every = events[0].alone ? 0.5 : 2; // s; a run without a monitor has only one reduced view
  let due = false;
  events.forEach((e, k) => {
    due = due || !['send', 'end', 'heard', 'beat'].includes(e.k) || e.t > all[all.length - 1] + every;
    if (!due || e.t < 0 || k + 1 < events.length && events[k + 1].t - e.t < 1e-4) return;
    all.push(e.t + 1e-5);
    due = false;
  });
  return all;
}

/**
 * check returns the first violation of each rule.
 * @param {string} story
 * @param {Record<string, string>} streams the reduced views of the same run
 * @param {string} suffix makes long host names in the reduced views
 */
export function check(story, streams, suffix) {
  const history = historyOf(story), wrong = new Map();
  let checked = 0;
  for (const [source, stream] of Object.entries(streams)) {
    const reduced = historyOf(stream.replace(/node\d+/g, `$&${suffix}`));
    for (const t of moments((sceneAt(reduced, 0).state.partial ? history : reduced).events || [])) {
      const scene = sceneAt(reduced, t), full = sceneAt(history, t), s = full.state;
      // Without a running monitor, no source has news of it.
      if (scene.state.away || !scene.state.order.length || s.monitorFate !== Up) continue;
      const said = texts(scene, suffix), late = source === 'polls' ? 1 : s.run.alone ? nodePolling : 0;
      const recent = (/** @type {number | null} */ at) => at !== null && t - at <= late;
      if (s.run.alone && s.verdictAt.some(recent)) continue; // the harness may not have asked since
      const known = texts(full, ''), act = s.news.act ? describe(s.news.act, s) : '';
      known.set('headline', [...known.get('headline') || [], act, capital(act)]); // a split takes the act's place
      const found = contradictions(said, known, { s, t, late, history, events: history.events || [] });
      for (const [rule, detail] of [...found, ...omissions(said, s)]) {
        if (!wrong.has(rule)) wrong.set(rule, `${source}, at ${t.toFixed(3)} s: ${detail}`);
      }
      checked++;
    }
  }
  return checked > 20 ? [...wrong.values()] : [`only ${checked} moments were checked`];
}
