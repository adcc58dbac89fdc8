// @ts-check
// This module writes the captions of a cluster that the student plays with.
import { Dead, Up } from './state.js';
import { capital, range } from './words.js';

/**
 * @typedef {import('./flights.js').Event} Event
 * @typedef {import('./state.js').State} State
 * @typedef {{moment: string, text: string, nodes: number[], rest: number}} Remark
 *   The run stands still for `rest` seconds of the viewer's time.
 */

const surprise = 3; // s for which the run stands still at an event that looks like a fault of the page
const lasts = 4;    // s of the run after which the caption of such an event gives way to the one before
const grace = 3;    // s of the run for which a false suspicion does not replace the caption of an act

/** @type {(state: State, e: Event) => string} */
function actText(state, { what, nodes = [], text }) {
  const names = what === 'partition' && text.includes('monitor') ?
    ['the monitor', ...nodes.length ? [range(state, nodes)] : []].join(' with ') : range(state, nodes);
  const [who, is, it] = nodes.length > 1 && !names.includes('monitor') ? [names, 'are', 'one'] : [names, 'is', 'it'];
  const [from, to] = String(text).replace('monitor', 'the monitor').split(/ (.*)/);
  /** @type {Record<string, string>} */
  const texts = {
    kill: `${who} ${is} dead. Click ${it} to restart it.`,
    pause: `${who} ${is} frozen. Click ${it} to wake it up.`,
    partition: `${who.startsWith('the') ? capital(who) : who} ${is} cut off from the rest.`,
    restart: `${who} runs again, and has forgotten all that it knew.`,
    resume: `${who} wakes up, and reads the messages that have waited.`,
    cut: `Nothing that ${from} sends reaches ${to}.`,
    heal: 'Nothing is cut off now.',
    loss: `${parseFloat(text)} % of the messages between nodes are lost.`,
  };
  return texts[what] || '';
}

/** @type {(state: State, e: Event) => string} */
function verdictText(state, { node }) {
  const begin = `The monitor declares ${state.name(node)} failed`;
  if (state.fate?.[node] === Dead) return `${begin}. Click it to restart it.`;
  return `${begin}, although it ${state.fate?.[node] === Up ? 'runs' : 'is only frozen'}.`;
}

/**
 * remarks returns the captions for the acts and verdicts of an episode. It also explains two surprises, once after
 * each act: a running node is suspected, and a suspicion of a dead node ends. The second is always explained if it
 * happens in the table that is shown.
 * @param {import('./episode.js').Episode} episode
 * @param {(state: State) => number} shown returns the node whose table is shown
 */
export function remarks({ history, events, from, own, run }, shown) {
  const start = { moment: 'start', text: 'All nodes run, and send each other signs of life.', nodes: [], rest: 0 };
  /** @type {(Remark & {t: number, exact: number})[]} */
  const all = [{ ...start, t: from, exact: from }];
  const explained = new Set(), stateAt = (/** @type {number} */ t) => /** @type {State} */ (history.at(t));
  let acted = from;
  /** @type {(e: Event) => Remark | undefined} */
  function opinion({ t, node: by, of, suspect }) {
    const state = stateAt(t), runs = state.fate?.[of] === Up, [observer, peer] = [state.name(by), state.name(of)];
    if (!suspect && !runs && (!explained.has('relapse') || by === shown(state))) {
      const text = `${peer} is still ${state.fate?.[of] === Dead ? 'dead' : 'frozen'}, but an old sign of life ` +
        `has only now reached ${observer}, and ended the suspicion there.`;
      return { moment: 'relapse', text, nodes: [by], rest: surprise };
    }
    if (!suspect || !runs || state.apart(of, by) || explained.has('false suspicion') || t < acted + grace) return;
    const relays = !own && run.protocol !== 'random' && state.fate?.some((/** @type {number} */ fate) => fate !== Up);
    const text = `${peer} runs, but ${observer} has had no news of it in time, and suspects it.` +
      (relays ? ' A silent node passes no news on.' : '');
    return { moment: 'false suspicion', text, nodes: [by], rest: surprise };
  }
  for (const e of events) {
    /** @type {Remark | undefined} */
    let remark;
    if (e.k === 'act' && e.what !== 'mark') {
      explained.clear();
      acted = e.t;
      remark = { moment: e.what, text: actText(stateAt(e.t), e), nodes: [], rest: 0 };
    } else if (e.k === 'verdict' && e.failed && !run.alone) {
      remark = { moment: 'verdict', text: verdictText(stateAt(e.t), e), nodes: [], rest: 0 };
    } else if (e.k === 'opinion') remark = opinion(e);
    if (!remark || !remark.text) continue;
    explained.add(remark.moment);
    all.push({ ...remark, t: e.t + 0.02, exact: e.t });
  }
  return all.flatMap((remark, i) => {
    const t = remark.t + lasts, before = all.slice(0, i).filter(({ rest }) => !rest).pop();
    const expires = remark.rest && before && !(i + 1 < all.length && all[i + 1].t <= t);
    return expires ? [remark, { ...before, t, exact: t }] : [remark];
  });
}
