// @ts-check
// This module decides what the view of a run shows of each node. In the course, lenses.js does that.
import { silentNodes } from './outages.js';
import { returns } from './revival.js';
import { suspecting } from './signs.js';
import { Up } from './state.js';

/**
 * @typedef {{kind: string, text: string, said?: string}} Tag what a node believes of others
 * @typedef {object} Look
 * @property {string} is '', subject, knows, back, silent or failed
 * @property {string | null} fate what has stopped the node, such as dead
 * @property {number} share of the observers that suspect the node
 * @property {Tag | null} tag
 * @property {string[]} notes
 * @property {string[]} facts notes that never change, such as the node's address
 * @property {boolean} chosen
 * @typedef {{id: number, from: number, to: number, cut: boolean, share: number, sign: string, opacity: number}} Call
 *   A call has gone a share of its way.
 * @typedef {{[Key in keyof import('./state.js').State]-?: NonNullable<import('./state.js').State[Key]>}} Fields
 * @typedef {Omit<Fields, 'order' | 'testcase'> & import('./revival.js').State} State the state of a run that has begun
 * @typedef {import('./history.js').History & {chronicle: import('./chronicle.js').Chronicle}} History
 * @typedef {{history: History, state: State, t: number, chosen: number[], nearest: number}} Scene
 */

/** @type {Record<string, string>} */
const fates = { killed: 'dead', unplugged: 'unplugged', left: 'has left', paused: 'paused' };
const few = 16; // nodes. A larger cluster has no room for long notes, nor for a tag of each passing suspicion.

/**
 * latestFault returns the outages that have begun, ended or led to a verdict last, and when they began or ended. A
 * silence without a verdict counts as such an outage.
 * @param {Scene} scene
 */
export function latestFault({ state }) {
  const all = state.order.filter((i) => state.outage[i]).map((node) => ({ ...state.outage[node], node }));
  const edge = (/** @type {import('./outages.js').Outage} */ o) => o.end === null ? o.at : o.end;
  const changes = all.map((o) => Math.max(edge(o), state.verdictAt[o.node]));
  const at = all.length ? edge(all[changes.indexOf(Math.max(...changes))]) : -Infinity;
  const fallen = all.filter((o) => o.at === at && o.end === null);
  const silent = silentNodes(state), beat = Math.max(...silent.map((i) => state.beatAt[i]));
  if (silent.length && (!fallen.length || beat > at)) {
    return { at: beat, fallen: [{ from: 'last heartbeat', untimed: false }], risen: [] };
  }
  const overtaken = fallen.length > 0 || state.monitorFate !== Up || state.cutAt !== null && state.cutAt > at;
  return { at, fallen, risen: overtaken ? [] : all.filter((o) => o.end === at) };
}

/**
 * counted returns who knows of a return. The count of test case 3 stays after its result, until the next fault.
 * @param {Scene} scene
 * @param {number} since the time of the last fault or repair
 * @returns {{node: number, aware: number[]} | undefined}
 */
function counted({ history, state, t }, since) {
  const [last] = state.results.slice(-1);
  if (state.testcase || !last || last.t < since) return returns(state)[0];
  const [count] = history.chronicle.counts.filter((c) => c.t >= since && c.t <= t).slice(-1);
  if (!count) return undefined;
  const disputed = (last.result.disputed || []).map((/** @type {{node: string}} */ d) => d.node);
  /** @type {number[]} */
  const all = [...count.aware, ...count.unaware];
  return { node: count.node, aware: all.filter((i) => !disputed.includes(state.nodes[i].address)) };
}

// Looks has the look of each node at one moment.
export class Looks {
  /** @param {Scene} scene */
  constructor(scene) {
    const { state, chosen, nearest } = this.scene = scene, { at, risen } = latestFault(scene);
    this.count = counted(scene, at);
    this.aware = new Set(this.count ? this.count.aware : []);
    /** @type {Set<number>} */
    this.back = new Set([...risen.map((d) => d.node), ...returns(state).map(({ node }) => node)]);
    // If the monitor hears no node at all, the monitor is cut off and not the nodes.
    this.parted = state.order.some((i) => !state.unheard(i));
    const troubled = (/** @type {number} */ i) =>
      state.failed[i] || state.fate[i] !== Up || state.cutOff(i) || i === nearest || this.silent(i);
    /** The nodes that something has happened to. */
    this.notable = state.order.filter((i) => troubled(i) || this.back.has(i));
    const open = this.notable.filter((i) => !state.failed[i]), news = new Set(open.length ? open : this.notable);
    const named = state.order.filter((i) => news.has(i) || chosen.includes(i));
    const subjects = named.length || state.order.length > few ? named : state.order;
    /** The nodes that tags name. Tags for all suspicions would hide those that matter, and the matrix has them all. */
    this.subjects = subjects.slice().sort((a, b) => state.number(a) - state.number(b));
  }

  /** @param {number} i */
  silent(i) { return this.parted && this.scene.state.overdue(i); }

  /**
   * kind returns the kind of a node's tag, or '' if it has none.
   * @param {number} by
   */
  kind(by) {
    const { state } = this.scene;
    if (state.fate[by] !== Up || !state.recorded[by] && this.silent(by)) return '';
    const suspected = this.candidates(by).filter((of) => this.suspects(by, of));
    const worse = suspected.some((of) => this.silent(of) && !state.failed[of]);
    return this.aware.has(by) && !worse ? 'aware' : suspected.length ? 'suspects' : '';
  }

  /**
   * candidates returns the nodes that an observer's tag may name. Beyond a cut, the other side is what matters.
   * @param {number} by
   */
  candidates(by) { return this.scene.state.cutOff(by) ? this.scene.state.order : this.subjects; }

  /**
   * suspects returns an observer's own opinion, or else what the monitor knows of it.
   * @param {number} by
   * @param {number} of
   */
  suspects(by, of) {
    const { state } = this.scene;
    if (state.run.alone) return state.suspects(by, of);
    return by !== of && (state.recorded[by] ? state.ownOpinion(by, of) : state.voice[by] && state.suspects(by, of));
  }

  /**
   * @param {number} by
   * @returns {Tag | null}
   */
  tag(by) {
    const { state } = this.scene, kind = this.kind(by);
    if (kind === 'aware' && this.count) {
      const { node } = this.count;
      return { kind, text: `${state.number(node)}✓`, said: `knows that ${state.name(node)} is back` };
    }
    if (!kind) return null;
    const suspected = this.candidates(by).filter((of) => this.suspects(by, of));
    return suspecting(suspected.map((of) => state.number(of)).sort((a, b) => a - b));
  }

  /** @param {number} i */
  is(i) {
    const { state, chosen } = this.scene;
    if (state.failed[i]) return 'failed';
    if (this.silent(i) && state.fate[i] === Up && !state.cutOff(i)) return 'silent';
    if (this.back.has(i) && state.fate[i] === Up) return 'back';
    return chosen.includes(i) ? 'subject' : '';
  }

  /**
   * @param {number} i
   * @returns {Look}
   */
  look(i) {
    const { state, chosen } = this.scene, is = this.is(i);
    const fate = state.fate[i] === Up ? null : fates[state.outage[i].how];
    const small = state.order.length <= few, name = state.name(i);
    const machine = state.machines.find((m) => m.nodes.includes(i));
    const cause = fate || state.isolated(i) && 'cut off' || is === 'back' && 'back' ||
      is !== 'failed' && (this.silent(i) && 'silent' || state.trouble[i] && 'takes no part');
    const note = cause || is === 'failed' && (small ? 'declared failed' : 'failed');
    const facts = !small && !note ? [] :
      [name !== `node${state.number(i)}` && name, state.isPython(i) && 'Python', machine && machine.name];
    return {
      is, fate, share: state.share(i), tag: this.tag(i), notes: note ? [note] : [], facts: facts.filter(Boolean),
      chosen: chosen.includes(i),
    };
  }
}
