import { drawn, patchList, setAttribute, setAttributes, setText } from './dom.js';
import { legible } from './legible.js';
import { Room } from './room.js';
import { seats, wallOf } from './seats.js';
import { signs } from './signs.js';

export const radius = 196; // of the ring, in the units of the picture's viewBox
const calloutSize = 18;    // radius of a node that stands outside a ring of bars
const calloutAt = 43;      // its distance from that ring
const shortTags = { suspects: '?', declares: '✕', aware: '✓' };

// marks has the selectors of the signs that are parts of a node or a wall.
const marks = {
  down: '.node[data-fate]', failed: '[data-is="failed"]', pointed: '[data-pointed]', cut: '.wall:not([d=""])',
  suspects: '[data-tag="suspects"]', suspected: '.level:not([d=""])', subject: '.node', knows: '.node', timer: '.node',
};

// level returns the lower part of a disc, filled up to a share of its height.
function level(r, share) {
  const y = r * (1 - 2 * Math.min(share, 0.999)), x = Math.sqrt(r * r - y * y);
  return share > 0 ? `M${-x},${y}A${r},${r} 0 ${Number(share > 0.5)} 0 ${x},${y}z` : '';
}

// Picture draws a cluster, in the course and in the view of a run.
export class Picture {
  constructor(svg, pick) {
    this.pick = pick;
    this.svg = legible(svg);
    this.mesh = drawn(svg, 'path', { class: 'mesh' });
    this.spokes = drawn(svg, 'path', { class: 'spokes' });
    this.beats = drawn(svg, 'g');
    this.wall = drawn(svg, 'path', { class: 'wall' });
    this.lossy = drawn(svg, 'path', { class: 'lossy' });
    this.leaders = drawn(svg, 'path', { class: 'leaders' });
    this.calls = drawn(svg, 'g');
    this.nodes = drawn(svg, 'g');
    this.monitor = drawn(svg, 'g', { class: 'monitor' });
    drawn(this.monitor, 'rect', { x: '-2.4em', y: '-1em', width: '4.8em', height: '2em', rx: 7 });
    drawn(this.monitor, 'text', {}, 'monitor');
    this.listen(this.monitor, 'monitor');
    this.clock = drawn(svg, 'g', { class: 'clock' });
    for (const y of ['0', '1.5em']) drawn(this.clock, 'text', { y });
    this.ruler = document.createElement('canvas').getContext('2d');
    this.frame(590, 530);
  }

  // frame puts the clock and the monitor into the upper corners of a box around the ring. Their letters do not shrink
  // with the picture, so they need more room at a small zoom.
  frame(width, height, zoom = 1) {
    this.clockAt = [4 - width / 2, Math.max(19, 13 / zoom) - height / 2];
    this.monitorAt = [width / 2 - Math.max(61, 40 / zoom), Math.max(29, 17 / zoom) - height / 2];
    setAttribute(this.clock, 'transform', `translate(${this.clockAt})`);
    setAttribute(this.monitor, 'transform', `translate(${this.monitorAt})`);
  }

  // shows reports whether the picture has a sign now.
  shows(sign) { return Boolean(this.svg.querySelector(marks[sign] ?? `[data-sign="${sign}"]`)); }

  // listen lets a click or a key pick a process, while it can be picked.
  listen(g, name) {
    g.onclick = () => { if (g.hasAttribute('tabindex')) this.pick(name); };
    g.onkeydown = (e) => {
      if (e.key !== ' ' && (e.key !== 'Enter' || g.getAttribute('role') !== 'button')) return;
      e.preventDefault();
      e.stopPropagation();
      this.pick(name);
    };
  }

  // lay places the nodes. If `callouts` is given, the cluster is too large for the picture. Then only these nodes are
  // drawn, as many as have room, outside the ring of bars that ring.js draws.
  lay(state, callouts) {
    const { order, walls, shift, gap } = seats(state), scale = radius / (1 + gap / 2), n = order.length;
    this.size = callouts ? calloutSize : Math.min(34, Math.max(400 / n, Math.min(25, 530 / n)));
    this.inward = callouts ? 1 - 14 / radius : 1 - 1.45 * this.size / radius; // where calls begin and end
    this.walls = walls.map((wall) => ({ ...wall, at: wall.at * scale }));
    this.spots = new Map();
    this.outward = new Map(); // the direction away from the ring
    order.forEach((i, place) => {
      const a = 2 * Math.PI * place / n, [x, y] = shift(i), out = [Math.sin(a), -Math.cos(a)];
      this.outward.set(i, out);
      this.spots.set(i, [(out[0] + x / 2) * scale, (out[1] + y / 2) * scale]);
    });
    this.discs = callouts ? new Map() : this.spots; // the nodes that are drawn
    for (const i of callouts ?? []) {
      const [x, y] = this.beyond(i, calloutAt);
      const free = [...this.discs.values()].every(([u, v]) => Math.hypot(x - u, y - v) > 2.2 * this.size);
      if (free) this.discs.set(i, [x, y]);
    }
  }

  // beyond returns the point at a distance outside a node's place in the ring.
  beyond(i, distance) {
    const [x, y] = this.spots.get(i), [u, v] = this.outward.get(i);
    return [x + distance * u, y + distance * v];
  }

  // draw shows a state, with:
  //
  //   look(i), calls  the Look of a node, and the Calls on their way; see looks.js
  //   monitor         {fate, heard, beats}, or null if there is none. A beat has gone a `share` of the way from `node`.
  //   mesh, clock     whether all nodes are joined; two lines of text
  //   pointed         the nodes that a cue is about
  //   picked          the names of the predicted nodes, while they can be picked as check boxes
  //   tool            makes the nodes buttons, and the monitor too if the tool can cut it off
  draw(state, { look, calls, monitor, callouts, mesh, clock = [], pointed = [], picked, tool }) {
    this.lay(state, callouts);
    const all = mesh ? [...this.spots.values()] : [], { heard = [], beats = [], fate = null } = monitor ?? {};
    setAttribute(this.mesh, 'd', all.flatMap((a, i) => all.slice(0, i).map((b) => `M${a}L${b}`)).join(''));
    this.drawWalls(state);
    setAttributes(this.monitor, {
      display: monitor ? null : 'none', role: tool === 'partition' ? 'button' : null,
      tabindex: tool === 'partition' ? 0 : null, 'data-fate': fate,
    });
    setAttribute(this.spokes, 'd', heard.map((i) => `M${this.spots.get(i)}L${this.monitorAt}`).join(''));
    [...this.clock.children].forEach((line, k) => setText(line, clock[k] ?? ''));
    this.drawBeats(beats);
    this.drawCalls(state, calls);
    const remarks = [], shown = [...this.discs.keys()];
    const leaders = callouts ? shown.map((i) => `M${this.beyond(i, 9)}L${this.discs.get(i)}`) : [];
    setAttribute(this.leaders, 'd', leaders.join(''));
    patchList(this.nodes, shown, (i) => `${i} ${state.name(i)}`, (i) => this.makeNode(state.name(i)), (g, i) => {
      remarks.push(this.drawNode(g, state, i, look(i)));
      setAttributes(g, {
        'data-pointed': pointed.includes(i) ? '' : null, role: picked ? 'checkbox' : tool ? 'button' : 'img',
        tabindex: picked || tool ? 0 : null, 'aria-checked': picked ? picked.includes(state.name(i)) : null,
      });
    });
    this.drawRemarks(remarks, clock.length > 0);
  }

  // drawWalls shows partitions, a monitor that is cut off alone, and faulty links.
  drawWalls(state) {
    const { monitorAt } = this;
    const lines = this.walls.map(({ to: [x, y], at }) =>
      `M${x * at - y * 230},${y * at + x * 230}l${y * 460},${-x * 460}`);
    if (state.order.length && state.order.every((i) => state.unheard(i))) {
      lines.push(`M${monitorAt}m-118,-26l158,140`);
    }
    const indices = new Map(state.order.map((i) => [state.name(i), i]));
    const line = (link) => {
      const from = indices.get(link.from), to = indices.get(link.to), node = from ?? to;
      if (from !== undefined && to !== undefined) { // both directions share a line
        return `M${this.way(state, { from: Math.min(from, to), to: Math.max(from, to) }).join('L')}`;
      }
      return node !== undefined && [link.from, link.to].includes('monitor') ?
        `M${this.spots.get(node)}Q20,${monitorAt[1]} ${monitorAt}` : '';
    };
    setAttribute(this.wall, 'd', [...lines, ...state.faults.cuts.map(line)].join(''));
    setAttribute(this.lossy, 'd', state.faults.lossy.map(line).join(''));
  }

  makeNode(name) {
    const g = drawn(null, 'g', { class: 'node', 'data-name': name });
    drawn(g, 'circle', { class: 'halo' });
    drawn(g, 'circle', { class: 'arc', pathLength: 1, transform: 'rotate(-90)' });
    drawn(g, 'circle', { class: 'body' });
    drawn(g, 'path', { class: 'level' });
    drawn(g, 'text', { class: 'number' });
    const remarks = drawn(g, 'g', { class: 'remarks' });
    drawn(remarks, 'rect', { height: '1.4em', rx: '.7em' });
    for (let k = 0; k < 3; k++) drawn(remarks, 'text', { class: 'note' });
    this.listen(g, name);
    return g;
  }

  // drawNode draws a node, and returns its remarks.
  drawNode(g, state, i, { is = '', fate = null, arc = 0, share = 0, tag = null, notes = [], facts = [], chosen }) {
    const [halo, ring, body, filled, number, remarks] = g.children, [x, y] = this.discs.get(i), r = this.size;
    const failed = is === 'failed', texts = [tag?.text, ...notes, ...facts].filter(Boolean), digits = state.number(i);
    setAttributes(g, {
      transform: `translate(${x} ${y})`, 'data-is': is, 'data-fate': fate, 'data-tag': tag?.kind ?? null,
      'data-chosen': chosen ? '' : null,
      'aria-label': [state.name(i), ['failed', 'knows'].includes(is) ? is : share > 0 && 'suspected',
        ...texts.map((text) => text === tag?.text && tag.said || text)].filter(Boolean).join(', '),
    });
    setAttribute(halo, 'r', r * (chosen ? 1.22 : 1.6));
    setAttributes(ring, { r: r * 1.2, 'stroke-width': r * 0.2, 'stroke-dasharray': `${failed ? 0 : arc} 1` });
    setAttribute(body, 'r', r);
    setAttribute(filled, 'd', level(is === 'back' ? 0.75 * r : r - 1, failed ? 0 : share));
    setAttribute(number, 'font-size', Math.min(r < 25 ? 1.05 : 0.9, 2.6 / String(digits).length) * r);
    setText(number, String(digits));
    return { root: remarks, spot: [x, y], texts, tag, facts };
  }

  // drawRemarks places the first remark of every node before any second one. A tag without room shrinks to a sign, and
  // other remarks without room are left out. The node's label has them all.
  drawRemarks(all, clocked) {
    const zoom = this.svg.getScreenCTM()?.a, { width, height } = this.svg.getBoundingClientRect();
    if (!zoom || !all.length) return;
    const { monitorAt, clockAt } = this;
    const { fontSize, fontFamily } = getComputedStyle(all[0].root), em = parseFloat(fontSize);
    const key = JSON.stringify([width, height, zoom, em, clocked, all.map(({ spot, texts }) => [spot, texts])]);
    if (key === this.placed?.key && all.every(({ root }, k) => root === this.placed.all[k].root)) return;
    this.placed = { key, all };
    this.ruler.font = `650 ${fontSize} ${fontFamily}`;
    // A tag just below the monitor would seem to be its own.
    const taken = [{ x: monitorAt[0], y: monitorAt[1], width: 5.2 * em, height: 5 * em }];
    if (clocked) {
      const { x, y, width: wide, height: high } = this.clock.getBBox();
      taken.push({ x: clockAt[0] + x + wide / 2, y: clockAt[1] + y + high / 2, width: wide, height: high });
    }
    const frame = { width: width / zoom, height: height / zoom }, step = Math.ceil(this.spots.size / 60);
    const spots = new Set([...[...this.spots.values()].filter((_, k) => k % step === 0), ...this.discs.values()]);
    const room = new Room(frame, [...spots], 1.3 * this.size, taken);
    const place = (spot, text, margin) => {
      const wide = text && this.ruler.measureText(text).width + margin * em;
      const at = text && room.take(spot, wide + 2, 1.4 * em + 1);
      return at && { ...at, wide, text };
    };
    // Among small discs the notes come first. If tags are too wide to stand side by side, all of them shrink.
    const small = this.size < 25 && this.discs === this.spots;
    const pitch = 2 * Math.PI * (radius + 2 * this.size) / all.length - 3;
    const tooWide = ({ tag }) => tag && Math.hypot(this.ruler.measureText(tag.text).width + 0.8 * em, 1.4 * em) > pitch;
    this.short = small && all.some(tooWide);
    const turns = small ? all.toSorted((a, b) => Boolean(a.tag) - Boolean(b.tag)) : all;
    for (let k = 0; k < 3; k++) {
      for (const { root, spot, texts, tag, facts } of turns) {
        const tagged = tag && k === 0, line = root.children[k + 1];
        const { x = 0, y = 0, wide = 0, text = '' } =
          !(tagged && this.short) && place(spot, texts[k], tagged ? 0.8 : 0.2) ||
          tagged && place(spot, shortTags[tag.kind], 0.8) || {};
        if (k === 0) setAttributes(root.firstChild, { x: x - wide / 2, y: y - 0.7 * em, width: wide });
        setAttributes(line, { x, y, 'data-fact': facts.includes(text) ? '' : null });
        setText(line, text);
      }
    }
  }

  drawBeats(beats) {
    const { monitorAt } = this;
    patchList(this.beats, beats, (beat) => beat.key,
      () => drawn(null, 'path', { 'data-sign': 'beat', d: signs.beat[0] }), (dot, { node, share }) => {
        const at = this.spots.get(node).map((v, k) => v + share * (monitorAt[k] - v));
        setAttribute(dot, 'transform', `translate(${at})`);
      });
  }

  // drawCalls shows each message on its way, with its trace.
  drawCalls(state, calls) {
    const scale = Math.min(1, this.size / 25);
    patchList(this.calls, calls, (c) => c.id, () => {
      const g = drawn(null, 'g', { class: 'call' });
      drawn(g, 'path', { class: 'trace' });
      drawn(g, 'path');
      return g;
    }, (g, c) => {
      const points = this.way(state, c), gone = points.slice(0, 1 + Math.floor(c.share * (points.length - 1)));
      setAttribute(g, 'opacity', c.opacity);
      setAttribute(g.firstChild, 'd', `M${gone.join('L')}`);
      setAttributes(g.lastChild, {
        'data-sign': c.sign, d: signs[c.sign][0], transform: `translate(${gone.at(-1)}) scale(${scale})`,
      });
    });
  }

  // curve returns the start, the control point and the end of the curve from a caller to its callee.
  curve({ from, to }) {
    const [x, y] = this.port(from), [u, v] = this.port(to);
    return [x, y, 0.3 * (x + u), 0.3 * (y + v), u, v];
  }

  // port returns where a node's calls begin and end: inside the ring, or at the node's centre if a wall is in between.
  port(i) {
    const spot = this.spots.get(i), inside = spot.map((v) => v * this.inward);
    return this.walls.some((wall) => behind(wall, spot) !== behind(wall, inside)) ? spot : inside;
  }

  // reach returns the share of its curve that a call goes. A call that is cut ends at the wall, or else halfway.
  reach(state, call) {
    if (!call.cut) return 1;
    const wall = wallOf(this.walls, state, call), curve = this.curve(call);
    const beyond = (s) => behind(wall, along(curve, s));
    if (!wall || beyond(0) === beyond(1)) return 0.5;
    let low = 0, high = 1;
    while (high - low > 0.004) {
      const s = (low + high) / 2;
      if (beyond(s) === beyond(0)) low = s; else high = s;
    }
    return low;
  }

  // way returns points on the way of a call.
  way(state, call) {
    const curve = this.curve(call), reach = this.reach(state, call), steps = 60;
    return Array.from({ length: steps + 1 }, (_, step) =>
      along(curve, reach * step / steps).map((v) => Math.round(10 * v) / 10));
  }
}

const behind = ({ to, at }, [x, y]) => x * to[0] + y * to[1] > at;

// along returns the point at a share of a curve.
export function along([x1, y1, mx, my, x2, y2], s) {
  const u = 1 - s;
  return [u * u * x1 + 2 * u * s * mx + s * s * x2, u * u * y1 + 2 * u * s * my + s * s * y2];
}
