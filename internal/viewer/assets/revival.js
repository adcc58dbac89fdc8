// @ts-check
// This module has the texts about test case 3, in which the nodes learn that a failed node is back.
import { listed, seconds, sinceRestart } from './words.js';

/**
 * @typedef {{node: number, aware: number[], unaware: number[]}} Return
 * @typedef {{node: string, unaware_of?: string}} Dispute
 * @typedef {{case: number, seconds: number, verdict_s: number}} Times
 * @typedef {Times & {victims: string[], disputed: Dispute[], rests_on?: string}} Result
 * @typedef {object} State the part of the page's state that these texts need
 * @property {{n: number, since: number, advanced: number, waiting: string, returns?: Return[]} | null} testcase
 * @property {{t: number, result: Result}[]} results
 * @property {{name: string, address: string}[]} nodes
 * @property {number[]} order
 */

/**
 * returns lists the returns that the running test case follows, the least known first.
 * @param {State} state
 */
export const returns = ({ testcase }) => (testcase && testcase.returns) || [];

/** @type {(state: State, nodes: number[], most: number) => string} */
const names = (state, nodes, most) =>
  listed(state.order.filter((i) => nodes.includes(i)).map((i) => state.nodes[i].name), most);

/**
 * spreading says how many nodes know of a return. It returns '' unless a test case waits for that.
 * @param {State} state
 */
export function spreading(state) {
  const [back] = returns(state);
  if (!back) { // the count begins with the node's first heartbeat, and earlier releases have none
    return state.testcase && /^[1-9]\d* of 1 alive again|: restarted, no heartbeat yet/.test(state.testcase.waiting) ?
      'A failed node is back. The monitor waits until the other nodes know it.' : '';
  }
  const { node, aware, unaware } = back;
  const all = aware.length + unaware.length;
  const count = `${aware.length} of ${all} nodes know that ${names(state, [node], 1)} is back.`;
  return aware.length && unaware.length ? `${count} Waiting for ${names(state, unaware, 4)}.` : count;
}

/**
 * allKnew reports whether test case 3 ended because all nodes knew of the return. With Python nodes it ends sooner.
 * @param {Result} result
 */
export const allKnew = ({ disputed, rests_on: evidence = '' }) =>
  !(disputed || []).length && evidence.startsWith('the nodes report');

/**
 * measured tells the latest result, if it is about a return and is later than from. Otherwise it returns ''.
 * @param {State} state
 * @param {number} from
 */
export function measured(state, from) {
  const [last] = state.results.slice(-1);
  if (!last || last.t <= from || !last.result.rests_on) return '';
  const { victims, disputed } = last.result, since = sinceRestart(last.result);
  const took = since ? `${since.text} after the monitor saw it` : `after ${seconds(last.result.seconds)}`;
  const named = (/** @type {string[]} */ addresses) =>
    names(state, state.order.filter((i) => addresses.includes(state.nodes[i].address)), 4);
  const back = `${named(victims)} ${victims.length === 1 ? 'is' : 'are'} back`;
  const unaware = disputed.filter((d) => d.unaware_of).map((d) => d.node);
  if (unaware.length) return `${back}, but ${named(unaware)} had not learnt of it ${took}.`;
  if (!allKnew(last.result)) return `${back}: the test case ended ${took}.`;
  return `${back}: the other nodes knew it ${took}.`;
}

/**
 * whoKnows returns the parts of a node's panel that list who knows of its return, and who does not.
 * @param {State} state
 * @param {number} node
 */
export function whoKnows(state, node) {
  /** @type {(title: string, nodes: number[]) => object} */
  const part = (title, nodes) =>
    ({ title, lines: nodes.length ? [{ key: title, text: names(state, nodes, 40) }] : [] });
  return returns(state).filter((back) => back.node === node).flatMap((back) =>
    [part('Have not told the monitor yet', back.unaware), part('Have reported its return', back.aware)]);
}
