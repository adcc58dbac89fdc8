import { cross, drawLines, drawSigns, trace } from './calls.js';
import { colours } from './colours.js';
import { returns } from './revival.js';
import { seats } from './seats.js';
import { Surface } from './surface.js';

const turn = 2 * Math.PI;
const roomy = 21;  // minimum distance between nodes in pixels for circles; below it, nodes are bars

// Ring draws the nodes in the protocol's order. The fill of a node shows the share of eligible
// observers that suspect it, and the outline shows the verdict. The arc around the node, or the
// tick inside it, shows how much of T_fail is left since its last heartbeat. A partition parts the
// ring.
export class Ring {
  constructor(canvas, dirty) {
    this.surface = new Surface(canvas, dirty);
    this.names = []; // {i, box}: where names stand
  }

  // lay computes the layout for the nodes of a state.
  lay(state, k) {
    const { width, height } = this.surface;
    const seating = seats(state);
    const n = Math.max(seating.order.length, 1);
    const c = this.surface.context;
    c.font = `600 ${k.letter}px ${k.font}`;
    const longest = seating.order.map((i) => state.label(i)).reduce((a, b) => b.length > a.length ? b : a, '');
    // Names stand outside the ring and need room beside it, and one line above it.
    const beside = Math.min(width * 0.3, c.measureText(longest).width + 6);
    const reach = Math.min(width / 2 - beside, height / 2 - k.letter * 1.4);
    const outer = Math.max(50, reach / (1 + seating.gap));
    const bar = Math.min(26, outer * 0.11);
    const bars = turn * (outer - 28) / n < roomy;
    let dot = 0, radius = outer - bar - 10;
    if (!bars) {
      dot = Math.min(27 * Math.max(1, k.letter / 16), Math.max(6, turn * (outer - 28) / n * 0.3), outer * 0.17);
      radius = outer - dot - 12;
    }
    const layout = { ...seating, width, height, radius, gap: turn * radius / n, bars, dot, bar, n };
    layout.places = seating.order.map((i, place) => {
      const a = -Math.PI / 2 + turn * place / n, [x, y] = seating.shift(i);
      return { i, a, cos: Math.cos(a), sin: Math.sin(a), x: width / 2 + x * outer, y: height / 2 + y * outer };
    });
    layout.walls = seating.walls.map(({ side, to, at }) =>
      ({ side, to, at: at * radius + to[0] * width / 2 + to[1] * height / 2, from: at * radius }));
    layout.place = new Map(layout.places.map((p) => [p.i, p]));
    this.layout = layout;
    return layout;
  }

  // point returns the point at a distance from the ring's centre, in the direction of a place.
  point(p, distance) { return [p.x + distance * p.cos, p.y + distance * p.sin]; }

  // at returns the node at a point of the canvas, or -1 if there is none.
  at(x, y) {
    const l = this.layout;
    if (!l) return -1;
    let best = -1, nearest = l.bars ? Math.max(12, l.gap) : l.dot * 1.9 + 6;
    for (const p of l.places) {
      // A bar is as near as its nearest point.
      const along = (x - p.x) * p.cos + (y - p.y) * p.sin - l.radius;
      const [px, py] = this.point(p, l.radius + (l.bars ? Math.max(-12, Math.min(l.bar, along)) : 0));
      const distance = Math.hypot(x - px, y - py);
      if (distance < nearest) { best = p.i; nearest = distance; }
    }
    if (best >= 0) return best;
    return this.names.find(({ box }) => x >= box[0] && x <= box[2] && y >= box[1] && y <= box[3])?.i ?? -1;
  }

  // spot returns the position of a node on the canvas.
  spot(i) {
    const [x, y] = this.point(this.layout.place.get(i), this.layout.radius);
    return { x, y };
  }

  draw({ state, t, chosen, pointed, still }) {
    const c = this.surface.begin();
    this.names = [];
    if (!state.order.length) { this.layout = null; return; }
    const k = colours();
    const l = this.lay(state, k);
    this.drawWalls(c, k, l);
    const inner = l.bars ? l.radius - 10 : l.radius - l.dot - 6;
    this.traces = trace({
      state, t, still, chosen, walls: l.walls, middle: [l.width / 2, l.height / 2],
      spots: new Map(l.places.map((p) => [p.i, this.point(p, inner)])),
    });
    drawLines(c, k, this.traces.lines, l.n);
    drawSigns(c, k, this.traces.signs, l.n);
    if (l.bars) this.drawBars(c, k, l, state, t);
    else this.drawCircles(c, k, l, state, t);
    this.drawNames(c, k, l, state, chosen, pointed);
    for (const i of new Set([...chosen, pointed])) {
      if (l.place.has(i)) this.drawChosen(c, k, l, l.place.get(i), chosen.includes(i));
    }
    for (const i of returns(state)[0]?.aware ?? []) if (l.place.has(i)) this.drawAware(c, k, l, l.place.get(i));
  }

  // drawAware marks a node that knows of a return: a circle gets a tick, and a bar a blue tip.
  drawAware(c, k, l, p) {
    const [x, y] = this.point(p, l.radius + (l.bars ? l.bar + 3 : 0));
    const r = l.bars ? Math.max(1.5, Math.min(4, l.gap / 2)) : l.dot * 0.62;
    c.fillStyle = k.gossip;
    c.beginPath();
    c.arc(x, y, r, 0, turn);
    c.fill();
    if (l.bars) return;
    c.strokeStyle = k.panel;
    c.lineWidth = Math.max(1.5, r / 5);
    c.moveTo(x - r * 0.5, y);
    c.lineTo(x - r * 0.12, y + r * 0.38);
    c.lineTo(x + r * 0.5, y - r * 0.35);
    c.stroke();
  }

  // drawWalls draws a line where a partition separates nodes.
  drawWalls(c, k, l) {
    const outer = l.radius + (l.bars ? l.bar : l.dot) + 16;
    c.strokeStyle = k.soft;
    c.lineWidth = Math.max(3, k.letter / 5);
    c.setLineDash([k.letter * 0.8, k.letter * 0.5]);
    for (const { to: [x, y], from } of l.walls) {
      const half = Math.sqrt(Math.max(outer * outer / 9, outer * outer - from * from));
      const px = l.width / 2 + x * from, py = l.height / 2 + y * from;
      c.beginPath();
      c.moveTo(px - y * half, py + x * half);
      c.lineTo(px + y * half, py - x * half);
      c.stroke();
    }
    c.setLineDash([]);
  }

  left(state, i, t) {
    const at = state.beatAt[i];
    if (at === null || !state.run?.fail) return 0;
    return Math.max(0, Math.min(1, 1 - (t - at) / state.run.fail));
  }

  drawCircles(c, k, l, state, t) {
    for (const p of l.places) {
      const { i } = p, [x, y] = this.point(p, l.radius), r = l.dot;
      const share = state.share(i), failed = state.failed[i];
      c.fillStyle = k.panel;
      c.beginPath();
      c.arc(x, y, r, 0, turn);
      c.fill();
      if (share > 0) {
        c.fillStyle = failed ? k.failed : k.suspect;
        c.globalAlpha = failed ? 0.85 : 0.9;
        c.beginPath();
        const level = Math.asin(1 - 2 * share);
        c.arc(x, y, r, level, Math.PI - level);
        c.fill();
        c.globalAlpha = 1;
      }
      c.lineWidth = failed ? 3.5 : 1.75;
      c.strokeStyle = failed ? k.failed : state.beatAt[i] === null ? k.soft : k.alive;
      if (!failed && (state.fate[i] === 1 || state.trouble[i])) c.setLineDash([3, 3]);
      c.beginPath();
      c.arc(x, y, r, 0, turn);
      c.stroke();
      c.setLineDash([]);
      if (failed) {
        c.strokeStyle = k.panel;
        c.lineWidth = 2.5;
        cross(c, x, y, r * 0.42);
      } else if (state.fate[i] === 2) pauseSign(c, x, y, r * 0.45, k.ink);
      else if (state.fate[i] === 1) {
        c.strokeStyle = k.ink;
        c.lineWidth = 1.5;
        cross(c, x, y, r * 0.36);
      } else if (state.trouble[i]) questionMark(c, x, y, r, k);
      const left = this.left(state, i, t);
      c.lineWidth = 2.5;
      c.strokeStyle = k.line;
      c.beginPath();
      c.arc(x, y, r + 5, 0, turn);
      c.stroke();
      if (left > 0) {
        c.strokeStyle = left < 0.5 ? k.ink : k.alive;
        c.beginPath();
        c.arc(x, y, r + 5, -Math.PI / 2, -Math.PI / 2 + turn * left);
        c.stroke();
      }
    }
  }

  drawBars(c, k, l, state, t) {
    const width = Math.max(1, Math.min(12, l.gap * 0.68));
    // Bars of the same kind are drawn as one path, which keeps 1,000 nodes fast.
    const track = new Path2D(), filled = new Path2D(), failed = new Path2D();
    const left = new Path2D(), late = new Path2D(), dead = new Path2D();
    for (const p of l.places) {
      const { i } = p;
      const line = (path, from, to) => {
        path.moveTo(...this.point(p, from));
        path.lineTo(...this.point(p, to));
      };
      const share = state.share(i);
      line(track, l.radius, l.radius + l.bar);
      if (state.failed[i]) line(failed, l.radius, l.radius + l.bar);
      else if (share > 0) line(filled, l.radius, l.radius + Math.max(1.5, l.bar * share));
      const rest = this.left(state, i, t);
      if (rest > 0) line(rest < 0.5 ? late : left, l.radius - 2, l.radius - 2 - 7 * rest);
      if ((state.fate[i] !== 0 || state.trouble[i]) && !state.failed[i]) line(dead, l.radius + l.bar + 1, l.radius + l.bar + 5);
    }
    c.lineWidth = width;
    for (const [path, colour] of [
      [track, k.line], [filled, k.suspect], [failed, k.failed], [left, k.alive], [late, k.ink], [dead, k.ink],
    ]) {
      c.strokeStyle = colour;
      c.stroke(path);
    }
  }

  // drawNames draws as many names as fit, the most important first.
  drawNames(c, k, l, state, chosen, pointed) {
    const size = k.letter;
    const out = l.bars ? l.bar + 8 : l.dot + 12;
    c.textBaseline = 'middle';
    c.textAlign = 'center';
    const write = (p, special) => {
      const name = state.label(p.i);
      c.font = `${special ? '600 ' : ''}${size}px ${k.font}`;
      const align = Math.abs(p.cos) < 0.12 ? 0 : Math.sign(p.cos);
      const [edge, top] = this.point(p, l.radius + out);
      const room = align === 0 ? l.width : align > 0 ? l.width - edge : edge;
      const wide = Math.min(room - 2, c.measureText(name).width);
      const x = edge + align * wide / 2, y = top + (align ? 0 : size * 0.3 * p.sin);
      const box = [x - wide / 2 - 2, y - size * 0.62, x + wide / 2 + 2, y + size * 0.62];
      if (this.names.some(({ box: b }) => b[0] < box[2] && box[0] < b[2] && b[1] < box[3] && box[1] < b[3])) return;
      this.names.push({ i: p.i, box });
      c.fillStyle = state.failed[p.i] ? k.failed : special || state.voice[p.i] ? k.ink : k.soft;
      c.fillText(name, x, y, wide);
    };
    const special = ({ i }) => state.failed[i] || state.fate[i] !== 0 || chosen.includes(i) || i === pointed;
    for (const i of [...chosen, pointed]) if (l.place.has(i)) write(l.place.get(i), true);
    for (const p of l.places) if (this.names.length < 64 && special(p)) write(p, true);
    const step = Math.max(1, 2 ** Math.ceil(Math.log2(size * 1.5 / l.gap)));
    for (let place = 0; place < l.n; place += step) if (!special(l.places[place])) write(l.places[place], false);
  }

  drawChosen(c, k, l, p, fixed) {
    c.strokeStyle = k.watch;
    c.lineWidth = fixed ? 2.5 : 1.5;
    c.beginPath();
    if (l.bars) {
      const half = Math.max(0.012, Math.PI / l.n);
      c.arc(p.x, p.y, l.radius + l.bar + 4, p.a - half, p.a + half);
      c.arc(p.x, p.y, l.radius - 12, p.a + half, p.a - half, true);
      c.closePath();
    } else c.arc(...this.point(p, l.radius), l.dot + 9, 0, turn);
    c.stroke();
  }
}

// questionMark marks a node that does not take part.
function questionMark(c, x, y, r, k) {
  c.fillStyle = k.ink;
  c.font = `600 ${r * 1.3}px ${k.font}`;
  c.textAlign = 'center';
  c.textBaseline = 'middle';
  c.fillText('?', x, y);
}

function pauseSign(c, x, y, r, colour) {
  c.fillStyle = colour;
  c.fillRect(x - r, y - r, r * 0.7, 2 * r);
  c.fillRect(x + r * 0.3, y - r, r * 0.7, 2 * r);
}
