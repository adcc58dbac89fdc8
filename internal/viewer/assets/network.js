// @ts-check
// This module describes the faults of the network.
import { Dead, Up } from './state.js';
import { counted, linkFault, listed, percent, range } from './words.js';

/** @typedef {import('./looks.js').State} State */

const mostNamed = 2; // kinds of broken link, and sides of a partition

/**
 * losses returns a clause about the broken links and the loss of messages, or '' if there are none.
 * @param {State} state
 */
export function losses(state) {
  const { links, loss } = state.faults;
  const bySender = grouped(links, (l) => [l.from, l.loss, l.calls]);
  const alike = grouped(bySender, (all) => [all[0].loss, all[0].calls, all.map((l) => l.to)]);
  const clauses = alike.length > mostNamed ? [`${counted(links.length, 'link')} are faulty`] : alike.map((senders) => {
    const [[{ calls, loss: share }]] = senders;
    return linkFault(state, senders.map(([l]) => l.from), senders[0].map((l) => l.to), calls || percent(share));
  });
  return listed([...clauses, ...loss ? [`${percent(loss)} of the messages between nodes are lost`] : []]);
}

/**
 * sides says what each side of a partition concludes about the others, if the nodes have no monitor.
 * @param {State} state
 */
export function sides(state) {
  const all = grouped(state.order, (i) => state.side[i]);
  if (!state.run.alone || all.length < 2) return '';
  const told = all.length > mostNamed + 1 ? [...all].sort((a, b) => b.length - a.length).slice(0, mostNamed) : all;
  return told.map((side) => conclusion(state, side)).join(' ');
}

/** @type {(state: State, side: number[]) => string} */
function conclusion(state, side) {
  const running = side.filter((i) => state.fate[i] === Up), others = state.order.filter((i) => !side.includes(i));
  // A death before the split says nothing about the split.
  const parted = others.filter((i) => state.fate[i] !== Dead || state.fateAt[i] > state.cutAt);
  const judged = parted.length ? parted : others;
  const declared = judged.filter((of) => running.some((by) => state.declares(by, of)));
  const agreed = declared.filter((of) => running.every((by) => state.declares(by, of)));
  const suspected = judged.filter((of) => running.some((by) => state.suspects(by, of)));
  const whom = (/** @type {number[]} */ nodes) =>
    nodes.length === others.length && nodes.length > 1 ? `the other ${nodes.length}` : range(state, nodes);
  const have = (/** @type {number[]} */ nodes) => `${range(state, nodes)} ${nodes.length === 1 ? 'has' : 'have'}`;
  if (!running.length) return `${have(side)} stopped.`;
  if (agreed.length) return `${have(running)} declared ${whom(agreed)} failed.`;
  if (declared.length) return `Some of ${have(running)} declared ${whom(declared)} failed.`;
  if (!suspected.length) return `${have(running)} no verdict on the rest.`;
  const suspecting = running.filter((by) => suspected.some((of) => state.suspects(by, of)));
  const alike = suspecting.every((by) => suspected.every((of) => state.suspects(by, of)));
  return `${range(state, suspecting)} only suspect${suspecting.length === 1 ? 's' : ''} ` +
    `${alike ? '' : 'some of '}${whom(suspected)}.`;
}

/**
 * grouped puts the items with equal keys together.
 * @template T
 * @param {T[]} items
 * @param {(item: T) => unknown} key
 * @returns {T[][]}
 */
export function grouped(items, key) {
  const groups = new Map();
  for (const item of items) {
    const k = String(key(item));
    if (groups.has(k)) groups.get(k).push(item); else groups.set(k, [item]);
  }
  return [...groups.values()];
}
