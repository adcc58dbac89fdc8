// @ts-check
// This module writes the headline: the latest important event, and then the faults that the reader needs to know.
import { cases } from './cases.js';
import { losses, sides } from './network.js';
import { outages, undetected } from './outages.js';
import { measured, returns, spreading } from './revival.js';
import { Up } from './state.js';
import { capital, counted, describe } from './words.js';

/** @typedef {import('./looks.js').State} State */

const longest = 170; // characters that fit into two lines

/**
 * headline returns the sentences that tell what is happening at time t. They have no running clock, so that they
 * change only when something happens.
 * @param {import('./history.js').History} history
 * @param {State} state
 * @param {number} t
 * @param {boolean} steered the user can act on nodes
 */
export function headline(history, state, t, steered) {
  // Events of a live stream can be late, and a node must not look silent because of that.
  const story = told(state, Math.min(t, Number(history.finish)), steered).filter(Boolean)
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
 * @type {(state: State, t: number, steered: boolean) => string[]}
 */
function told(state, t, steered) {
  if (!state.order.length) return ['No node has joined yet.'];
  const split = sides(state), lost = losses(state), impaired = impairment(state, t);
  // The text about the sides covers the nodes that are only cut off.
  const open = (/** @type {number} */ i) => !(split && state.outage[i].how === 'cut' && state.outage[i].end === null &&
    state.verdictAt[i] !== state.news.t);
  const nodes = newsworthy(state).filter(open);
  const latest = !impaired && (testCase(state) || silence(state, t, state.news.t)) || outages(state, nodes);
  const act = latest ? '' : lastAct(state);
  if (split) return [act || latest || 'The network is split.', split];
  if (impaired) return [act || latest, impaired];
  const standing = latest || outages(state, unresolved(state).slice(-1)) ||
    !state.run.faults && silence(state, t, -Infinity);
  return standing ? [act, standing, lost && `${lost}.`] : [act, calm(state, lost, steered)];
}

/**
 * newsworthy returns the nodes of the latest news. A return is no news once a test case has begun.
 * @type {(state: State) => number[]}
 */
const newsworthy = ({ news, outage, failed, testcase }) => news.nodes.filter((/** @type {number} */ i) =>
  outage[i] && (outage[i].end === null || failed[i] || !testcase || testcase.since <= news.t));

/**
 * unresolved returns the nodes that are down or declared failed, in the order of their last changes.
 * @param {State} state
 */
function unresolved({ order, outage, failed, verdictAt }) {
  const changed = (/** @type {number} */ i) => Math.max(outage[i].at, verdictAt[i]);
  return order.filter((i) => outage[i] && (outage[i].end === null || failed[i]))
    .sort((a, b) => changed(a) - changed(b));
}

/**
 * lastAct describes the latest news if it is an act, unless the text about the faults in force covers it.
 * @param {State} state
 */
function lastAct(state) {
  const { act } = state.news;
  const covered = !act || ['cut', 'drop', 'loss', 'calls'].includes(act.what) ||
    act.what === 'partition' && (state.run.alone || state.deaf) || act.text === 'monitor' && state.monitorFate !== Up;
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
 * silence tells of a node whose heartbeats have become overdue after a time, although no known fault explains that.
 * @type {(state: State, t: number, after: number) => string}
 */
function silence(state, t, after) {
  const silent = state.order.find((i) => state.fate[i] === Up && !state.failed[i] && state.overdue(i, t) &&
    !state.overdue(i, after) && !state.faults.drops(state.name(i), 'monitor'));
  return silent === undefined ? '' : undetected(state, [silent], 'silent');
}

/**
 * impairment says why the monitor cannot judge as usual, or returns ''.
 * @type {(state: State, t: number) => string}
 */
function impairment(state, t) {
  if (state.monitorFate === Up) return state.deaf ? deafness(state, t) : '';
  return `The monitor was ${state.faults.down.get('monitor')}. No node can be declared failed now.`;
}

/**
 * deafness says how little the monitor hears, and what follows from it.
 * @param {State} state
 * @param {number} t
 */
export function deafness(state, t) {
  const expected = state.order.filter((i) => !state.failed[i]), of = expected.length;
  const hears = expected.filter((i) => !state.silent(i, t)).length;
  if (hears > 0) {
    const few = 2 * hears < of ? `hears only ${hears} of ${of}` : 'has heard too few';
    return `The monitor ${few} nodes, so it waits longer before it declares a node failed.`;
  }
  const why = state.order.every((i) => state.unheard(i)) ? 'It is cut off from them' :
    'It cannot tell whether they have died or it is cut off';
  return `The monitor hears none of ${counted(of, 'node')}. ${why}, so it declares no node failed.`;
}

/** @type {(state: State, lost: string, steered: boolean) => string} */
function calm(state, lost, steered) {
  const n = state.order.length;
  if (n > 1 && !state.formed && !lost && state.run.messages && state.t < state.run.t + state.run.fail) {
    return `${counted(n, 'node')} are joining the cluster.`;
  }
  const all = n === 1 ? 'The only node is alive' : n === 2 ? 'Both nodes are alive' : `All ${n} nodes are alive`;
  if (lost) return `${all}, though ${lost}.`;
  if (!steered) return `${all}.`;
  const running = state.testcase && cases[state.testcase.n];
  return `${all}. ${running ? `The monitor is measuring ${running.title}. ${running.act}` : 'Select one to kill it.'}`;
}
