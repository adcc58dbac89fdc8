// @ts-check
// This module writes what the monitor says. It uses only what the monitor can know.
import { Dead, Up } from './state.js';
import { counted, listed, range, setting } from './words.js';

/** @typedef {import('./looks.js').State} State */

/** @param {State} state */
const failedNodes = (state) => state.order.filter((i) => state.failed[i]).sort((a, b) => a - b);

/**
 * saying returns the monitor's verdict in a few words.
 * @param {State} state
 */
export function saying(state) {
  const failed = failedNodes(state);
  if (failed.length > 2) return `${failed.length} nodes failed`;
  if (failed.length) return `${range(state, failed)} failed`;
  return state.deaf ? 'I hear too little' : 'All are alive';
}

/**
 * verdict returns who decides, what the decision is, and a sentence about its evidence.
 * @param {import('./looks.js').Scene} scene
 * @param {boolean} away the monitor does not answer, so the state is old
 * @returns {{who: string, says: string, why: string, is: string}}
 */
export function verdict(scene, away) {
  const { state, nearest } = scene, { alone } = state.run, failed = failedNodes(state);
  if (state.monitorFate !== Up) {
    return { who: 'The monitor is', says: state.monitorFate === Dead ? 'dead' : 'paused', why: '', is: '' };
  }
  if (alone) return ofNodes(scene);
  const who = away ? 'The monitor last said' : 'The monitor says';
  if (!state.voices && !failed.length && state.beatAt.every((at) => at === null) && state.run.fail) {
    return { who, says: '“No node has reported yet”', why: '', is: '' };
  }
  const pending = nearest >= 0 || state.deaf ? nearest :
    state.order.find((i) => !state.failed[i] && state.overdue(i));
  const open = pending !== undefined && pending >= 0;
  const heard = state.order.filter((i) => state.beatAt[i] !== null || state.voice[i] || state.returning(i)).length;
  const says = open && !failed.length ? `No verdict on ${state.name(pending)} yet` :
    heard < state.order.length && !failed.length && !state.deaf && state.run.fail ?
      `${counted(heard, 'node is', 'nodes are')} alive` : saying(state);
  const why = !state.run.fail ? '' : open ? evidence(state, pending) : settled(scene);
  return { who, says: `“${says}”`, why, is: failed.length ? 'failed' : '' };
}

/**
 * ofNodes returns the verdict of a cluster without a monitor.
 * @param {import('./looks.js').Scene} scene
 */
function ofNodes({ state, nearest }) {
  const failed = failedNodes(state), running = state.order.filter((i) => state.fate[i] === Up);
  const disputed = state.order.filter((i) => !state.failed[i] && running.some((by) => state.declares(by, i)));
  const left = state.order.filter((i) => state.faults.down.get(state.name(i)) === 'left');
  const forgotten = state.order.filter((i) => state.forgotten[i]);
  const [subject] = [...nearest < 0 ? [] : [nearest], ...disputed, ...failed];
  let says = 'All are alive', why = '';
  if (failed.length) says = saying(state);
  else if (disputed.length) says = 'We do not agree';
  else if (nearest >= 0) says = `No verdict on ${state.name(nearest)} yet`;
  else if (forgotten.length) says = `We do not know ${range(state, forgotten)}`;
  else if (left.length) says = 'No node has failed';
  if (subject !== undefined) {
    const of = counted(state.voters(subject), 'node'), name = state.name(subject), { length } = state.accusers(subject);
    why = length || state.run.blind ? `${length} of ${of} consider ${name} failed.` :
      `${state.count[subject]} of ${of} suspect ${name}.`;
  }
  const judges = running.filter((i) => state.voice[i]);
  if (state.cutAt !== null && judges.length && judges.length < running.length) {
    why = `The run is judged by the view of ${range(state, judges)}.`;
  }
  if (state.partial || state.order.length && !running.length) {
    why = running.length ? 'The opinions of some nodes are not recorded.' : 'No node is running.';
    if (!failed.length) says = 'No verdict';
  }
  return { who: 'No monitor. The nodes say', says: `“${says}”`, why, is: failed.length ? 'failed' : '' };
}

/**
 * evidence says how far the observers are with a node that is not declared failed yet.
 * @param {State} state
 * @param {number} i
 */
function evidence(state, i) {
  const missing = state.missing(i).map((o) => state.name(o));
  const stopped = `No heartbeat from ${state.name(i)}.`;
  if (!missing.length) {
    return state.silent(i) ? stopped : `${stopped} The verdict waits until that has lasted for T_fail.`;
  }
  if (!state.count[i]) return `${stopped} No observer reports a suspicion.`;
  const who = missing.length > 3 ? counted(missing.length, 'more observer') : listed(missing);
  return `${stopped} Waiting for ${who} to suspect it.`;
}

/**
 * settled gives the reason for what the monitor says while no new verdict is near.
 * @param {import('./looks.js').Scene} scene
 */
function settled({ state, t }) {
  const failed = failedNodes(state), them = failed.length === 1 ? 'it' : 'them';
  if (state.deaf) return 'It hears fewer than half of the nodes.';
  const others = state.order.filter((i) => !state.failed[i]), suspected = others.some((i) => state.count[i] > 0);
  if (failed.some((i) => state.missing(i).length)) {
    return 'The matrix lacks some suspicions, but the monitor has no new sign of life.';
  }
  if (failed.length) {
    return suspected && others.every((i) => state.beatAt[i] !== null) ?
      `No heartbeat from ${them}. The other suspected nodes still send theirs.` :
      `No heartbeat from ${them}, and no observer reports ${them} alive.`;
  }
  const heard = `has heard each node in the last ${setting(state.run.fail)}.`;
  const back = others.filter((i) => state.verdictAt[i] !== null && t - state.verdictAt[i] < state.run.fail);
  back.sort((a, b) => a - b);
  const again = back.some((i) => state.silent(i)) ? '' : ', which it hears again';
  if (back.length) return `It has withdrawn its verdict on ${range(state, back)}${again}.`;
  if (state.order.some((i) => state.silent(i))) return '';
  return suspected ? `Some are suspected, but it ${heard}` : `It ${heard}`;
}
