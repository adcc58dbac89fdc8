// @ts-check
import { listed } from './words.js';

/**
 * @typedef {{do: string, nodes?: string[] | number}} Act
 * @typedef {object} History the part of a view's history that Pending needs
 * @property {number} base
 * @property {number} length
 * @property {number} generation
 * @property {{end: object | null}} head
 * @property {(t: number) => number} count
 * @property {(number: number) => {k: string, what?: string}} event
 */

/** @type {Record<string, string>} NODES stands for the names of the act's nodes. */
const doing = {
  kill: 'Killing NODES', interrupt: 'Stopping NODES', pause: 'Pausing NODES', resume: 'Resuming NODES',
  restart: 'Starting NODES again', partition: 'Cutting off NODES', heal: 'Healing the network',
  loss: 'Setting the message loss', add: 'Adding a node', menu: 'Telling the monitor', new: 'Starting a new cluster',
};

// Pending has the acts that were sent to the lab, but that the page does not show yet. The events of real processes
// arrive seconds late.
export class Pending {
  /** @param {{history: History, dirty: boolean}} view */
  constructor(view) {
    this.view = view;
    /** @type {Act[]} */
    this.acts = [];
    this.read = 0; // number of the next event to compare with the acts
    this.generation = 0;
  }

  /** @param {Act} act */
  add(act) {
    const { length, generation } = this.view.history;
    if (!this.acts.length) Object.assign(this, { read: length, generation });
    if (act.do in doing) this.acts.push(act);
    this.view.dirty = true;
  }

  /** @param {Act} act */
  remove(act) {
    this.acts = this.acts.filter((other) => other !== act);
    this.view.dirty = true;
  }

  /**
   * text drops the acts that have taken effect by a time, and names the latest of the others. It returns '' if there
   * is none.
   * @param {number} t
   */
  text(t) {
    const { history } = this.view;
    if (history.generation !== this.generation) this.acts = [];
    this.read = Math.max(this.read, history.base);
    for (; this.acts.length && this.read < history.count(t); this.read++) {
      const { k, what } = history.event(this.read), shown = this.acts.find((act) => k === 'act' && act.do === what);
      if (shown) this.remove(shown);
    }
    if (history.head.end) this.acts = this.acts.filter((act) => act.do === 'new');
    const [act] = this.acts.slice(-1);
    return act ? `${doing[act.do].replace('NODES', () => listed(act.nodes, 4))} …` : '';
  }
}
