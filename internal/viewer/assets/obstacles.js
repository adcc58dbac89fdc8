// @ts-check
import { setAttribute } from './dom.js';
import { Up } from './state.js';

/** @typedef {import('./looks.js').State} State */

/**
 * obstacle says why the lab cannot do an act now, or returns '' if it can.
 * @type {(state: State, act: DOMStringMap, mostNodes?: number) => string}
 */
function obstacle(state, act, mostNodes = Infinity) {
  if (act.do === 'partition' && state.cutAt !== null) return 'The network is split already. Heal it first.';
  if (act.do === 'add' && state.n >= mostNodes) return `The web UI can show at most ${mostNodes} nodes.`;
  if (act.do !== 'menu') return '';
  if (state.run.alone) return 'Test cases need a monitor, and this cluster has none.';
  if (state.monitorFate !== Up) return 'The monitor is not running.';
  if (act.line === 'cancel') return state.testcase ? '' : 'No test case is running.';
  return state.testcase ? 'A test case is running. Cancel it first.' : '';
}

/**
 * enable enables the button of an act if the act can work. Otherwise it makes the reason the button's tooltip, and
 * returns it. The button can still get the focus then, so that the keyboard reaches the reason too.
 * @param {HTMLElement} button
 * @param {State} state the present one, at whatever time the page stands
 * @param {{mostNodes?: number}} lab
 */
export function enable(button, state, lab) {
  const { dataset } = button, reason = obstacle(state, dataset, lab.mostNodes);
  if (dataset.about === undefined) dataset.about = button.getAttribute('aria-description') || '';
  setAttribute(button, 'aria-disabled', reason ? 'true' : null);
  setAttribute(button, 'aria-description', reason || dataset.about || null);
  return reason;
}
