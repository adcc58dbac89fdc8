// @ts-check
// This module writes the headline: the present state of the cluster, worst first. The order is a monitor that cannot
// judge, nodes that are down or silent without a verdict, new verdicts, good news, and then older verdicts.
import { cases } from './cases.js';
import { losses, sides } from './network.js';
import { outage, outages, silentNodes, stillFailed, undetected } from './outages.js';
import { measured, returns, spreading } from './revival.js';
import { Up } from './state.js';
import { capital, counted, describe, hasLeft } from './words.js';

/** @typedef {import('./looks.js').State} State */

const longest = 170; // characters that fit into two lines

/**
 * headline returns the sentences that tell what is happening. They have no running clock, so that they change only when
 * something happens.
 * @param {State} state
 * @param {boolean} steered the user can act on nodes
 */
export function headline(state, steered) {
  const story = told(state, steered).filter(Boolean)
    .filter((_, k, parts) => k === 0 || parts.slice(0, k + 1).join(' ').length <= longest).join(' ')
    .replace(/(?<=^|\. )(the|everything|calls|one|loss) /g, capital); // names of nodes keep their case
  const { verdict = '', text = '' } = state.end || {};
  if (!verdict || verdict === 'ran') return story;
  if (verdict === 'pass') return `The run has passed. ${story}`;
  const why = text.length > longest ? `${text.slice(0, longest - 1)}…` : text;
  return `The run has ${verdict === 'fail' ? 'failed' : 'no clear result'}${why ? `: ${why}` : '.'}`;
}

/**
 * told returns the parts of the headline. The last ones may be left out for lack of room.
 * @type {(state: State, steered: boolean) => string[]}
 */
function told(state, steered) {
  if (!state.order.length) return state.end ? [] : ['No node is known yet.'];
  const groups = outages(state), impaired = impairment(state), lost = losses(state);
  const split = state.partial ? '' : sides(state);
  const tell = (/** @type {number[][]} */ some) => some.map((nodes, k) => outage(state, nodes, k > 0 || !!impaired));
  const isDown = (/** @type {number[]} */ [i]) => state.outage[i].end === null;
  const isNews = (/** @type {number[]} */ nodes) => nodes.some((i) => newsworthy(state, i));
  const hasVerdict = (/** @type {number} */ i) => state.failed[i] || state.run.alone && hasLeft(state, i);
  const pending = groups.filter((nodes) => isDown(nodes) && !nodes.every(hasVerdict));
  const judged = groups.filter((nodes) => !pending.includes(nodes) && nodes.some(hasVerdict));
  if (split) { // the text about the sides covers the nodes that are only cut off
    const hasNews = (/** @type {number} */ i) => state.outage[i].how !== 'cut' || state.verdictAt[i] === state.news.t;
    const events = [...pending, ...judged.filter(isNews)].filter((nodes) => nodes.some(hasNews));
    return [...events.length ? tell(events) : ['The network is split.'], split];
  }
  const silent = state.deaf && !heard(state).length ? [] : silentNodes(state);
  const trouble = [impaired, ...tell(pending)].filter(Boolean);
  if (silent.length) trouble.push(undetected(state, silent, 'silent', trouble.length > 0));
  if (state.monitorFate !== Up) return trouble;

  const returned = groups.filter((nodes) => !isDown(nodes) && !judged.includes(nodes) && isNews(nodes));
  const good = trouble.length ? '' : testCase(state) || tell(returned).join(' ');
  const act = good || groups.some(isNews) ? '' : lastAct(state);
  if (!trouble.length && !judged.length && !good) return [act, calm(state, lost, steered)];
  // A verdict is told in full while it is news or the only thing to tell, and while its node is known to run.
  const runs = (/** @type {number[]} */ nodes) =>
    !isDown(nodes) || state.run.faults === 'all' && state.unexplained(nodes[0]);
  const full = judged.filter((nodes, k) => runs(nodes) || isNews(nodes) || k === 0 && !trouble.length && !good);
  const older = judged.filter((nodes) => !full.includes(nodes)).flat().filter((i) => state.failed[i]);
  return [...trouble, ...tell(full), good, stillFailed(state, older.sort((a, b) => a - b)), act, lost && `${lost}.`];
}

/**
 * newsworthy reports whether the latest news is about a node. A return is no news once a test case has begun.
 * @type {(state: State, i: number) => boolean}
 */
const newsworthy = ({ news, outage, failed, testcase }, i) =>
  news.nodes.includes(i) && (outage[i].end === null || failed[i] || !testcase || testcase.since <= news.t);

/**
 * heard returns the nodes without a verdict whose heartbeats reach the monitor.
 * @param {State} state
 */
const heard = (state) => state.order.filter((i) => !state.failed[i] && !state.silent(i));

/**
 * lastAct describes the latest news if it is an act, unless the text about the faults in force covers it.
 * @param {State} state
 */
function lastAct(state) {
  const { act } = state.news;
  const covered = !act || ['cut', 'drop', 'loss', 'calls'].includes(act.what) ||
    act.what === 'partition' && (state.run.alone || state.deaf);
  return covered ? '' : `${describe(act, state)}.`;
}

/**
 * testCase returns the progress or the result of test case 3, unless there is later news about other nodes.
 * @param {State} state
 */
function testCase(state) {
  const { testcase, news } = state, back = returns(state).map(({ node }) => node);
  if (!testcase) return measured(state, news.t);
  if (back.some((i) => state.failed[i] || state.fate[i] !== Up)) return '';
  const other = news.nodes.some((/** @type {number} */ i) => !back.includes(i));
  return other && news.t >= testcase.advanced ? '' : spreading(state);
}

/**
 * impairment says why the monitor cannot judge as usual, or returns ''.
 * @param {State} state
 */
function impairment(state) {
  if (state.monitorFate === Up) return state.deaf ? deafness(state) : '';
  return `The monitor was ${state.faults.down.get('monitor')}. No node can be declared failed now.`;
}

/**
 * deafness says how little the monitor hears, and what follows from it.
 * @param {State} state
 */
export function deafness(state) {
  const of = state.order.filter((i) => !state.failed[i]).length, hears = heard(state).length;
  if (hears > 0) {
    const few = 2 * hears < of ? `hears only ${hears} of ${of}` : 'has heard too few';
    return `The monitor ${few} nodes, so it waits longer before it declares a node failed.`;
  }
  const why = state.order.every((i) => state.unheard(i)) ? 'It is cut off from them' :
    'It cannot tell whether they have died or it is cut off';
  const further = of < state.order.length ? 'further ' : '';
  return `The monitor hears none of ${counted(of, 'node')}. ${why}, so it declares no ${further}node failed.`;
}

/** @type {(state: State, lost: string, steered: boolean) => string} */
function calm(state, lost, steered) {
  const n = state.order.length;
  if (!state.run.faults && !state.run.alone) return hearing(state);
  const joining = n > 1 && !state.formed && !state.partial;
  if (joining && !lost && state.run.messages && state.t < state.run.t + state.run.fail) {
    return `${counted(n, 'node')} are joining the cluster.`;
  }
  const all = n === 1 ? 'The only node is alive' : n === 2 ? 'Both nodes are alive' : `All ${n} nodes are alive`;
  if (lost) return `${all}, though ${lost}.`;
  if (!steered) return `${all}.`;
  const running = state.testcase && cases[state.testcase.n];
  return `${all}. ${running ? `The monitor is measuring ${running.title}. ${running.act}` : 'Select one to kill it.'}`;
}

/**
 * hearing describes a calm cluster for a source that knows no faults. A node may have died a moment ago.
 * @param {State} state
 */
function hearing(state) {
  const n = state.order.length, hears = heard(state).length;
  if (!hears) return 'The monitor has declared no node failed.';
  if (hears < n) return `The monitor hears ${hears} of ${n} nodes.`;
  return `The monitor hears ${n === 1 ? 'the only node' : n === 2 ? 'both nodes' : `all ${n} nodes`}.`;
}
