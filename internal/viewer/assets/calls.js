import { grouped } from './network.js';
import { Paused, Up } from './state.js';
import { filled } from './words.js';

// waits says how long an answer is drawn after the message before it, in travel times.
const waits = { ack: 0.9, ack2: 1.8, 'ping-ack': 0.9 };
const pings = ['ping', 'ping-ack', 'ping-req', 'ping-nack'];

// flying returns the calls between nodes that the view of a run shows at time t. A real call is too quick to be seen,
// so its sign travels for a quarter of a round. If `still` is true, signs do not move.
export function flying(state, t, still) {
  const interval = (state.run?.rules?.own ? state.run.heartbeat : state.run?.gossip) || 3;
  const travel = 0.26 * interval, linger = 0.5 * interval, calls = [];
  for (const [id, { at, from, to, m, how, cut }] of state.calls) {
    const age = t - at - travel * (waits[m] ?? 0);
    if (age < 0 || age > travel + linger || from === to || state.nodes[from].gone || state.nodes[to].gone) continue;
    const share = still ? 1 : Math.min(1, age / travel);
    const lost = cut && how !== 'refused' || how === 'timeout' ? 'unanswered' : how ? how !== 'ok' && 'refused' :
      state.fate[to] === Paused && 'waits';
    const sign = share === 1 && lost || (pings.includes(m) ? m : 'message');
    calls.push({ id, from, to, cut, share, sign, opacity: Math.min(1, 1 - (age - travel) / linger) });
  }
  return calls;
}

// pattern describes how far apart callers and callees are in the latest round. It returns '' if
// that is unknown.
export function pattern(state, t) {
  const order = state.ring, n = order.length;
  if (n < 2) return '';
  if (state.run?.rules?.own) return `Each node ${filled(state.run.rules.sends, state.run)}`;
  const places = new Map(order.map((i, p) => [i, p]));
  const random = state.run?.protocol === 'random';
  // Greetings and the calls that replace an unanswered one are no part of a schedule.
  const all = [...state.calls.values()].filter((c) => c.at <= t && (random ? !c.m.startsWith('ack') : c.scheduled));
  const whole = (round) => {
    const callers = new Set(round.map((c) => c.from));
    return random || order.every((i) => state.fate[i] !== Up || callers.has(i));
  };
  const calls = grouped(all, (c) => c.round).findLast(whole);
  if (!calls) return '';
  if (random) {
    return `${calls.length === 1 ? 'One call' : `${calls.length} calls`} in this round, to nodes drawn at random`;
  }
  const [best, other] = new Set(calls.map((c) => (places.get(c.to) - places.get(c.from) + n) % n));
  if (other !== undefined) return 'The order of the nodes is not settled yet';
  const asShown = state.order.every((i, p) => places.get(i) === (places.get(state.order[0]) + p) % n);
  return `Now each node calls the ${best === 1 ? 'next one' : `one ${best} positions ahead`}` +
    (asShown ? '' : ', in the alphabetical order of addresses');
}
