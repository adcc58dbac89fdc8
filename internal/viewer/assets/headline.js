import { cases } from './cases.js';
import { measured, spreading } from './revival.js';
import { Dead, Up } from './state.js';
import { counted, instant, listed, range, seconds } from './words.js';

const longestReason = 160; // characters of the reason for a run's verdict

const fell = {
  death: ['was killed', 'were killed', 'the death'],
  pause: ['was paused', 'were paused', 'the pause'],
  cut: ['was cut off from the monitor', 'were cut off from the monitor', 'the cut'],
  'last heartbeat': ['has fallen silent', 'have fallen silent', 'the last heartbeat'],
};
const still = { death: 'dead', pause: 'paused', cut: 'cut off' };
const rose = { death: 'started again', pause: 'resumed', cut: 'connected again', 'last heartbeat': 'heard again' };

// headline returns the sentences that tell what is happening at time t. They have no running clock,
// so that they change only when something happens. If steered is true, the user can act on nodes.
export function headline(history, state, t, steered) {
  const { end } = state;
  // Events of a live stream can be late, and a node must not look silent because of that.
  const story = told(history, state, Math.min(t, history.finish), steered);
  const begun = story.startsWith('the ') ? `T${story.slice(1)}` : story; // "the 4 nodes of machine1"
  if (!end?.verdict) return begun;
  if (end.verdict === 'pass') return `The run has passed. ${begun}`;
  const why = end.text.length > longestReason ? `${end.text.slice(0, longestReason - 1)}…` : end.text;
  return `The run has ${end.verdict === 'fail' ? 'failed' : 'no clear result'}${why ? `: ${why}` : '.'}`;
}

function told(history, state, t, steered) {
  if (!state.order.length) return 'No node has joined yet.';
  if (state.monitorFate !== Up) {
    return `The monitor was ${state.monitorFate === Dead ? 'killed' : 'paused'}. No node can be declared failed now.`;
  }
  if (state.deaf) return deafness(state, t);
  const spread = spreading(state);
  if (spread) return spread;
  const begun = history.chronicle.deaths.filter((d) => d.at <= t && !(d.from === 'last heartbeat' && d.verdict > t));
  const last = begun.at(-1);
  // Without an event of its death a node is only silent. Heartbeats that are a little late do not count.
  const silent = state.order.find((i) => state.fate[i] === 0 && !state.failed[i] && !state.unheard(i) &&
    state.beatAt[i] !== null && state.silent(i, t + state.run.fail / 4));
  if (silent !== undefined && !(last?.at > state.beatAt[silent])) return missed(state, [silent], 'last heartbeat');
  // The result of a return stays until the next death, return or test case.
  const latest = Math.max(...begun.map((d) => d.end !== null && d.end <= t ? d.end : d.at));
  const result = state.testcase ? '' : measured(state, latest);
  if (result) return result;
  const over = !last || (last.end !== null && last.end < (state.testcase?.since ?? 0));
  const current = over ? begun.findLast((d) => (d.end === null || d.end > t) && !state.nodes[d.node].gone) : last;
  return current ? fall(history, state, current, t) : calm(state, steered);
}

// hearing returns how many nodes the monitor hears, and how many it should hear.
export function hearing(state, t) {
  const of = state.order.filter((i) => !state.failed[i]);
  return { hears: of.filter((i) => !state.silent(i, t)).length, of: of.length };
}

// deafness says how little the monitor hears, and what follows from it.
export function deafness(state, t) {
  const { hears, of } = hearing(state, t);
  if (hears > 0) {
    return `The monitor hears only ${hears} of ${of} nodes, so it waits longer before it declares a node failed.`;
  }
  const why = state.order.every((i) => state.unheard(i)) ? 'It is cut off from them' :
    'They may have died, or it may be cut off';
  return `The monitor hears none of ${counted(of, 'node')}. ${why}, so it declares no node failed.`;
}

function calm(state, steered) {
  const n = state.order.length;
  if (n > 1 && state.voices < n && state.run?.messages) return `${counted(n, 'node')} are joining the cluster.`;
  const lost = state.oneWay.map(({ from, to }) => `everything that ${from} sends to ${to}`);
  if (state.loss && state.loss !== '0%') lost.push(`${state.loss} of the messages between nodes`);
  const all = n === 1 ? 'The only node is alive' : n === 2 ? 'Both nodes are alive' : `All ${n} nodes are alive`;
  if (lost.length) return `${all}, though ${listed(lost)} ${lost.length > 1 ? 'are' : 'is'} lost.`;
  if (!steered) return `${all}.`;
  const running = cases[state.testcase?.n];
  return `${all}. ${running ? `The monitor is measuring ${running.title}. ${running.act}` : 'Select one to kill it.'}`;
}

// fall tells of the nodes that fell together with a death. If some of them have risen again, it tells
// of these.
function fall(history, state, { at, from }, t) {
  const fallen = history.chronicle.deaths.filter((d) => d.at === at && d.from === from);
  const risen = fallen.filter((d) => d.end !== null && d.end <= t);
  const deaths = risen.length ? risen : fallen;
  const nodes = deaths.map((d) => d.node);
  const names = range(state, nodes);
  const is = nodes.length === 1 ? 'is' : 'are', was = nodes.length === 1 ? 'was' : 'were';
  const judge = state.run?.alone ? 'cluster' : 'monitor';
  if (risen.length) {
    const since = Math.max(...deaths.map((d) => d.end));
    const failed = nodes.filter((i) => state.failed[i]);
    const found = deaths.filter((d) => d.verdict !== null);
    if (failed.length) {
      return `${names} ${was} ${rose[from]}. The ${judge} still considers ${failed.length < nodes.length ?
        `${failed.length} of them` : nodes.length === 1 ? 'it' : 'them'} failed.`;
    }
    if (!found.length) return `${names} ${was} ${rose[from]}, before the ${judge} declared a failure.`;
    const back = Math.max(...found.map((d) => state.verdictAt[d.node] ?? -Infinity));
    // A silent node's return is known only from its verdict, and a restarted monitor has no verdict to take back.
    if (from === 'last heartbeat' || back < since) return `${names} ${is} back.`;
    return `${names} ${is} back: declared alive ${seconds(back - since)} after ${nodes.length === 1 ? 'it' : 'they'} ` +
      `${was} ${rose[from]}.`;
  }
  const wrong = deaths.find((d) => !state.failed[d.node] && d.revoked.includes(state.verdictAt[d.node]));
  if (wrong) {
    return `${state.name(wrong.node)} is still ${still[from]}. The ${judge} ${from === 'death' ? 'wrongly ' : ''}` +
      `declared it alive at ${instant(state.verdictAt[wrong.node])}.`;
  }
  const found = deaths.filter((d) => state.failed[d.node]);
  if (found.length < deaths.length) return missed(state, nodes, from);
  const last = Math.max(...nodes.map((i) => state.verdictAt[i]));
  if (deaths.some((d) => d.untimed)) {
    const its = nodes.length === 1 ? 'its' : 'their';
    return `${names} ${was} declared failed. The time of ${its} last heartbeat is not known.`;
  }
  if (last < at) return `${names} ${was} declared failed before ${fell[from][2]}.`;
  const which = nodes.length > 1 ? ', the last' : '';
  return `${names} ${was} declared failed${which} ${seconds(last - at)} after ${fell[from][2]}.`;
}

// missed tells how far the observers are with nodes that are not all declared failed yet.
function missed(state, nodes, from) {
  const what = `${range(state, nodes)} ${fell[from][nodes.length === 1 ? 0 : 1]}.`;
  if (nodes.length > 1) {
    const failed = nodes.filter((i) => state.failed[i]).length;
    if (failed) return `${what} ${failed} of ${nodes.length} are declared failed.`;
    const counts = nodes.map((i) => state.count[i]), least = Math.min(...counts), most = Math.max(...counts);
    if (!most) return `${what} No observer suspects them yet.`;
    const observers = counted(Math.max(...nodes.map((i) => state.voters(i))), 'observer');
    return `${what} Each is suspected by ${least < most ? `${least} to ` : ''}${most} of ${observers}.`;
  }
  const [i] = nodes, of = state.voters(i), count = state.count[i];
  const own = state.run?.rules?.own;
  if (!count) {
    return `${what} No ${own ? 'detector has missed it' : 'observer has timed out'} so far, so none suspects it yet.`;
  }
  if (count < of) {
    return `${what} ${count} of ${of} observers suspect it. ` +
      `The others ${own ? 'do not know' : 'have not timed out'} yet.`;
  }
  return `${what} ${of === 1 ? 'The only observer suspects' : `All ${of} observers suspect`} it.`;
}
