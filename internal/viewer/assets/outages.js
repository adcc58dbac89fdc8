// @ts-check
// This module tells what has happened to nodes that went down, and how far the detector has followed.
import { grouped } from './network.js';
import { Up } from './state.js';
import { counted, delay, instant, parted, range, seconds, verdictTime } from './words.js';

/**
 * @typedef {import('./looks.js').State} State
 * @typedef {object} Outage a time for which a node is down or cut off, or is declared failed for no known reason
 * @property {string} how killed, unplugged, left, paused, cut or silent
 * @property {string} from the event that began it: death, departure, pause, cut or last heartbeat
 * @property {number} at
 * @property {number | null} end
 * @property {boolean} untimed its true beginning is unknown
 * @property {Outage | null} onset the first outage, if the node was down or cut off already
 */

/** @type {Record<string, string>} */
const still = { death: 'dead', departure: 'gone', pause: 'paused' };
/** @type {Record<string, string>} */
const rose = {
  death: 'started again', departure: 'started again', pause: 'resumed', cut: 'connected again',
  'last heartbeat': 'heard again',
};

/**
 * grammar returns the words that depend on the number of nodes, and on who judges.
 * @param {State} state
 * @param {number[]} nodes
 */
function grammar(state, nodes) {
  const [is, was, has, it, them] = (nodes.length === 1 ? 'is was has it it' : 'are were have they them').split(' ');
  return { names: range(state, nodes), is, was, has, it, them, judge: state.run.alone ? 'cluster' : 'monitor' };
}

/**
 * outages returns the nodes that have had an outage, in groups that share their latest one. The group with the most
 * recent change comes first. If two groups changed at the same time, the one that was declared failed comes first.
 * @param {State} state
 */
export function outages(state) {
  const key = (/** @type {number} */ i) => {
    const { how, at, end } = state.outage[i];
    return [how, end, how === 'silent' ? state.verdictAt[i] : at, end === null && revoked(state, i)];
  };
  const changed = (/** @type {number[]} */ nodes) => Math.max(...nodes.flatMap((i) =>
    [state.outage[i].at, state.outage[i].end, state.verdictAt[i]].filter((t) => t !== null)));
  const justFailed = (/** @type {number[]} */ nodes) =>
    Number(nodes.some((i) => state.failed[i] && state.verdictAt[i] === changed(nodes)));
  const all = state.order.filter((i) => state.outage[i]).sort((a, b) => a - b);
  return grouped(all, key).sort((a, b) => changed(b) - changed(a) || justFailed(b) - justFailed(a));
}

/**
 * outage tells of a group from outages. If brief is true, it leaves out the suspicions.
 * @type {(state: State, nodes: number[], brief: boolean) => string}
 */
export const outage = (state, nodes, brief) =>
  state.outage[nodes[0]].end === null ? down(state, nodes, brief) : back(state, nodes);

/**
 * silentNodes returns the nodes whose heartbeats are overdue, although no known fault or verdict explains that.
 * @param {State} state
 */
export const silentNodes = (state) =>
  state.order.filter((i) => state.overdue(i) && !state.failed[i] && !state.hindered(i)).sort((a, b) => a - b);

/**
 * stillFailed names nodes whose verdicts are no news.
 * @type {(state: State, nodes: number[]) => string}
 */
export function stillFailed(state, nodes) {
  const { names, is } = grammar(state, nodes);
  const who = nodes.length > 1 && names.length > 40 ? `${nodes.length} nodes` : names; // so that the headline has room
  return nodes.length ? `${who} ${is} still declared failed.` : '';
}

/**
 * revoked reports whether a verdict on a node has been withdrawn since its outage began.
 * @type {(state: State, i: number) => boolean}
 */
const revoked = (state, i) =>
  !state.failed[i] && state.verdictAt[i] !== null && state.verdictAt[i] >= state.outage[i].at;

/** @type {(state: State, nodes: number[], brief: boolean) => string} */
function down(state, nodes, brief) {
  const { names, is, was, has, it, them } = grammar(state, nodes), { how, from } = state.outage[nodes[0]];
  const at = Math.max(...nodes.map((i) => state.outage[i].at));
  const last = Math.max(...nodes.map((i) => state.verdictAt[i]));
  if (revoked(state, nodes[0])) {
    const stays = `${names} ${is} still ${still[from] || parted(state, nodes)}. `;
    if (nodes.every((i) => state.forgotten[i])) {
      return `${stays}Since ${instant(last)}, the cluster no longer knows ${them}.`;
    }
    // An agreement also ends when a node without a verdict joins the judges.
    return stays + (state.run.alone ?
      `Since ${instant(last)}, the nodes no longer agree that ${it} ${has} failed.` :
      `The monitor ${from === 'death' ? 'wrongly ' : ''}declared ${them} alive at ${instant(last)}.`);
  }
  if (nodes.some((i) => !state.failed[i])) return undetected(state, nodes, how, brief);
  const declared = `${names} ${was} declared failed`;
  const wrongly = how === 'silent' && state.run.faults === 'all' ? `, although ${it} ${is} running` : '';
  if (nodes.some((i) => state.outage[i].untimed)) {
    return wrongly || state.run.alone ? `${declared}${wrongly}.` :
      `${declared}. The time of ${nodes.length === 1 ? 'its' : 'their'} ${from} is not known.`;
  }
  const untimed = nodes.find((i) => !state.timed(state.verdictAt[i]));
  if (untimed !== undefined) return `${declared} ${verdictTime(state, untimed)}${wrongly}.`;
  if (last < at) return `${declared} before the ${from}.`;
  if (how !== 'silent' && nodes.some((i) => state.lostAt[i] > at)) {
    return `${declared} again at ${instant(last)}.`; // the time since the outage is no detection time
  }
  return `${declared}${nodes.length > 1 ? ', the last' : ''} ${delay(state, last - at)} after the ${from}${wrongly}.`;
}

/** @type {(state: State, nodes: number[]) => string} */
function back(state, nodes) {
  const { names, is, was, it, them, judge } = grammar(state, nodes), { how, from, end } = state.outage[nodes[0]];
  const risen = `${names} ${was} ${rose[from]}`, failed = nodes.filter((i) => state.failed[i]).length;
  if (failed === nodes.length) return `${risen}. The ${judge} still considers ${them} failed.`;
  if (failed) return `${risen}. The ${judge} considers ${nodes.length - failed} of them alive, and ${failed} failed.`;
  if (state.partial) return `${risen}.`;
  const accusers = state.run.alone ? new Set(nodes.flatMap((i) => state.accusers(i))).size : 0;
  if (accusers) {
    return `${names} ${is} back. ${counted(accusers, 'node still considers', 'nodes still consider')} ` +
      `${nodes.length === 1 ? 'it' : 'some of them'} failed.`;
  }
  const cleared = Math.max(...nodes.map((i) => state.clearedAt(i)));
  if (how !== 'silent' && cleared > end) {
    return `${names} ${is} back: declared alive ${seconds(cleared - end)} after ${it} ${was} ${rose[from]}.`;
  }
  const unnoticed = how !== 'left' && nodes.every((i) => state.failedUntil[i] < state.outage[i].at);
  return unnoticed ? `${risen}, before the ${judge} declared a failure.` : `${names} ${is} back.`;
}

/**
 * undetected tells how far the observers are with nodes that are not all declared failed yet.
 * @param {State} state
 * @param {number[]} nodes
 * @param {string} how see Outage
 * @param {boolean} brief the suspicions are left out
 */
export function undetected(state, nodes, how, brief) {
  const { names, was, has } = grammar(state, nodes), failed = nodes.filter((i) => state.failed[i]).length;
  /** @type {Record<string, string>} */
  const verbs = {
    left: `${has} left the cluster`, silent: `${has} fallen silent`,
    cut: `${was} ${parted(state, nodes)} from the ${state.run.alone ? 'others' : 'monitor'}`,
  };
  const what = `${names} ${verbs[how] || `${was} ${how}`}.`;
  if (failed) return `${what} ${failed} of ${nodes.length} are declared failed.`;
  const unsuspected = nodes.every((i) => !state.count[i]);
  if (brief || state.run.blind || state.partial || how === 'left' && unsuspected) return what;
  return `${what} ${suspicions(state, nodes)}`.trim();
}

/** @type {(state: State, nodes: number[]) => string} */
function suspicions(state, nodes) {
  const counts = nodes.map((i) => state.count[i]), least = Math.min(...counts), most = Math.max(...counts);
  const of = Math.max(...nodes.map((i) => state.voters(i))), { them } = grammar(state, nodes);
  const observers = state.order.filter((by) => state.fate[by] === Up && (state.voice[by] || !state.cutOff(by)));
  const unreported = observers.filter((by) =>
    nodes.some((i) => state.ownOpinion(by, i) && !(state.voice[by] && state.suspects(by, i)))).length;
  const recorded = state.run.messages && observers.every((by) => state.recorded[by]);
  if (!most && !recorded && !state.run.alone) return 'No observer reports a suspicion.';
  if (!most && unreported) {
    return `${counted(unreported, 'node suspects', 'nodes suspect')} ${nodes.length === 1 ? 'it' : 'some of them'}` +
      `${state.run.alone ? '' : ', but the monitor counts no suspicion yet'}.`;
  }
  const withdrawn = state.missing(nodes[0]).some((by) => state.suspectsSince(by, nodes[0]) > state.beatAt[nodes[0]]);
  const timers = nodes.length === 1 && recorded && !withdrawn && !state.run.votes && !(state.run.rules || {}).own;
  if (!most) {
    return timers ? 'No observer has timed out so far, so none suspects it yet.' : `No observer suspects ${them} yet.`;
  }
  if (nodes.length > 1) {
    return `Each is suspected by ${least < most ? `${least} to ` : ''}${most} of ${counted(of, 'observer')}.`;
  }
  const accusers = state.run.alone ? state.accusers(nodes[0]).length : 0;
  const more = accusers ? ` ${counted(accusers, 'has', 'have')} declared it failed.` :
    most < of && timers && !unreported ? ' The others have not timed out yet.' : '';
  if (most < of) return `${most} of ${of} observers suspect it.${more}`;
  return `${of === 1 ? 'The only observer suspects' : `All ${of} observers suspect`} it.${more}`;
}
