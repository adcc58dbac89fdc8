import { wallOf } from './seats.js';
import { filled } from './words.js';

const turn = 2 * Math.PI;

// begins has the messages that a node sends by itself. The others are parts of a handshake, or answers.
const begins = ['gossip', 'ping', 'message'];

// waits says how long an answer is drawn after the message before it, in travel times.
const waits = { ack: 0.9, ack2: 1.8, 'ping-ack': 0.9 };

// trace returns what shows the calls between nodes: for each a line, and a sign that moves from the
// caller to the callee. A lost call ends where it is lost: at the wall of a partition, or at the
// callee. spots has the position of each node, and middle is the ring's centre.
export function trace({ state, t, still, chosen, spots, middle, walls }) {
  const interval = (state.run?.rules?.own ? state.run.heartbeat : state.run?.gossip) || 3;
  const travel = 0.26 * interval, linger = 0.62 * interval;
  const lines = { gossip: [], shake: [], lost: [], chosen: [] };
  const signs = { gossip: [], shake: [], lost: [] };
  for (const call of state.calls.values()) {
    const from = spots.get(call.from), to = spots.get(call.to);
    if (!from || !to || call.from === call.to) continue;
    const begun = call.at + travel * (waits[call.m] ?? 0);
    const age = t - begun;
    if (age < 0 || age > travel + linger) continue;
    const path = bend(from, to, middle);
    const lost = call.cut || (call.how !== '' && call.how !== 'ok');
    const end = call.cut ? crossing(path, wallOf(walls, state, call)) : 1;
    const share = still ? end : Math.min(end, age / travel);
    const sign = begins.includes(call.m) ? 'gossip' : 'shake';
    const kind = lost ? 'lost' : chosen.includes(call.from) || chosen.includes(call.to) ? 'chosen' : sign;
    const fade = age < travel ? 1 : 1 - (age - travel) / linger;
    lines[kind].push([...upTo(path, end), fade]);
    if (share < end) signs[sign].push([...at(path, share), 1]);
    else if (lost) signs.lost.push([...at(path, end), fade]);
  }
  return { lines, signs };
}

// bend returns a curve between two points that is drawn towards the middle.
function bend([x1, y1], [x2, y2], [x, y]) {
  const share = 0.45;
  const mx = (x1 + x2) / 2, my = (y1 + y2) / 2;
  return [x1, y1, mx + (x - mx) * share, my + (y - my) * share, x2, y2];
}

function at([x1, y1, mx, my, x2, y2], s) {
  const u = 1 - s;
  return [u * u * x1 + 2 * u * s * mx + s * s * x2, u * u * y1 + 2 * u * s * my + s * s * y2];
}

// upTo returns the first part of a curve.
function upTo(path, s) {
  const [x1, y1, mx, my] = path;
  return [x1, y1, x1 + (mx - x1) * s, y1 + (my - y1) * s, ...at(path, s)];
}

// crossing returns at which share of its length a curve meets a wall. Without a wall this is the middle.
function crossing(path, wall) {
  if (!wall) return 0.5;
  const beyond = (s) => {
    const [x, y] = at(path, s);
    return x * wall.to[0] + y * wall.to[1] > wall.at;
  };
  const begins = beyond(0);
  let low = 0, high = 1;
  for (let i = 0; i < 8; i++) {
    const s = (low + high) / 2;
    if (beyond(s) === begins) low = s; else high = s;
  }
  return low;
}

export function drawLines(c, k, lines, n) {
  const busy = Math.max(1, n / 24);
  // Lines of similar age are drawn in one stroke, which keeps 512 calls fast.
  const stroke = (list, colour, strength, width) => {
    const steps = 4;
    for (let s = 0; s < steps; s++) {
      const some = list.filter((line) => Math.min(steps - 1, Math.floor(line[6] * steps)) === s);
      if (!some.length) continue;
      c.globalAlpha = strength * (s + 0.7) / steps;
      c.strokeStyle = colour;
      c.lineWidth = width;
      c.beginPath();
      for (const [x1, y1, mx, my, x2, y2] of some) {
        c.moveTo(x1, y1);
        c.quadraticCurveTo(mx, my, x2, y2);
      }
      c.stroke();
    }
  };
  stroke(lines.gossip, k.gossip, Math.max(0.12, 0.55 / Math.sqrt(busy)), busy > 2 ? 0.8 : 1.2);
  stroke(lines.shake, k.gossip, Math.max(0.12, 0.5 / Math.sqrt(busy)), busy > 2 ? 0.8 : 1.2);
  stroke(lines.chosen, k.gossip, 0.9, 1.8);
  c.setLineDash([4, 4]);
  stroke(lines.lost, k.soft, 0.8, 1.2);
  c.setLineDash([]);
  c.globalAlpha = 1;
}

export function drawSigns(c, k, signs, n) {
  const r = (n > 128 ? 1.6 : n > 40 ? 2.2 : n > 16 ? 3 : 4.5) * Math.max(1, k.letter / 16);
  for (const kind of ['gossip', 'shake']) {
    c.fillStyle = k.gossip;
    c.beginPath();
    for (const [x, y] of signs[kind]) {
      if (kind === 'gossip') { c.moveTo(x + r, y); c.arc(x, y, r, 0, turn); }
      else diamond(c, x, y, r * 1.3);
    }
    c.fill();
  }
  c.strokeStyle = k.ink;
  c.lineWidth = 2;
  for (const [x, y, fade] of signs.lost) {
    c.globalAlpha = fade;
    cross(c, x, y, r);
  }
  c.globalAlpha = 1;
}

export function cross(c, x, y, r) {
  c.beginPath();
  c.moveTo(x - r, y - r);
  c.lineTo(x + r, y + r);
  c.moveTo(x + r, y - r);
  c.lineTo(x - r, y + r);
  c.stroke();
}

function diamond(c, x, y, r) {
  c.moveTo(x, y - r);
  c.lineTo(x + r, y);
  c.lineTo(x, y + r);
  c.lineTo(x - r, y);
  c.closePath();
}

// pattern describes how far apart callers and callees are in the latest round. It returns '' if
// that is unknown.
export function pattern(state, t) {
  const order = state.ring, n = order.length;
  if (n < 2) return '';
  if (state.run?.rules?.own) return `Each node ${filled(state.run.rules.sends, state.run)}`;
  const places = new Map(order.map((i, p) => [i, p]));
  let round = -Infinity;
  for (const call of state.calls.values()) {
    if (call.at <= t && call.m !== 'ack' && call.m !== 'ack2' && call.round > round) round = call.round;
  }
  if (round === -Infinity) return '';
  const counts = new Map();
  let all = 0;
  for (const call of state.calls.values()) {
    if (call.round !== round || call.m === 'ack' || call.m === 'ack2') continue;
    const on = ((places.get(call.to) - places.get(call.from)) % n + n) % n;
    counts.set(on, (counts.get(on) ?? 0) + 1);
    all++;
  }
  let best = 0;
  for (const [on, c] of counts) if (c > (counts.get(best) ?? 0)) best = on;
  if (state.run?.protocol === 'random') {
    return `${all === 1 ? 'One call' : `${all} calls`} in this round, to nodes drawn at random`;
  }
  if ((counts.get(best) ?? 0) < all / 2) return 'The order of the nodes is not settled yet';
  const power = Math.log2(best);
  const how = state.run?.protocol === 'brr' && Number.isInteger(power) && best > 1 ? ` (2${superscript(power)})` : '';
  const asShown = state.order.every((i, p) => places.get(i) === (places.get(state.order[0]) + p) % n);
  return `Now each node calls the ${best === 1 ? 'next one' : `one ${best} positions ahead`}${how}` +
    (asShown ? '' : ', in the alphabetical order of addresses');
}

function superscript(n) {
  return String(n).split('').map((d) => '⁰¹²³⁴⁵⁶⁷⁸⁹'[d]).join('');
}
