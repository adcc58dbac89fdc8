import { drawn, patchList, setAttribute, setAttributes, setText } from './dom.js';
import { legible } from './legible.js';
import { Room } from './room.js';
import { seats } from './seats.js';
import { signs } from './signs.js';
import { Dead, Paused } from './state.js';

const radius = 196; // of the ring, in the units of the picture's viewBox
const monitorAt = [234, -236];
const beatTravel = 0.5; // s for which a heartbeat is shown on its way to the monitor
const fates = { [Dead]: 'dead', [Paused]: 'frozen' };

// marks has the selectors of the signs that are parts of a node or a wall.
const marks = {
  down: '[data-fate]', failed: '[data-is="failed"]', pointed: '[data-pointed]', cut: '.wall:not([d=""])',
  suspects: '[data-tag="suspects"]', suspected: '.level:not([d=""])', subject: '.node', knows: '.node', timer: '.node',
};

// level returns the lower part of a disc, filled up to a share of its height.
function level(r, share) {
  const y = r * (1 - 2 * Math.min(share, 0.999)), x = Math.sqrt(r * r - y * y);
  return share > 0 ? `M${-x},${y}A${r},${r} 0 ${Number(share > 0.5)} 0 ${x},${y}z` : '';
}

// signOf returns the name of a message's sign, and of its call's outcome once it has arrived.
export function signOf(episode, call, arrived) {
  if (arrived && call.lost) return call.lost;
  if (!episode.pings) return 'message';
  const turn = episode.turn(call);
  return turn ? (turn.suspect ? 'suspicion' : 'refutation') : call.m;
}

// Picture draws the cluster of a lesson through a lens. If nodes are predicted, they are check boxes.
export class Picture {
  constructor(svg, pick) {
    this.pick = pick;
    this.svg = legible(svg);
    this.mesh = drawn(svg, 'path', { class: 'mesh' });
    this.spokes = drawn(svg, 'path', { class: 'spokes' });
    this.beats = drawn(svg, 'g');
    this.wall = drawn(svg, 'path', { class: 'wall' });
    this.calls = drawn(svg, 'g');
    this.nodes = drawn(svg, 'g');
    this.monitor = drawn(svg, 'g', { class: 'monitor', transform: `translate(${monitorAt})` });
    drawn(this.monitor, 'rect', { x: '-2.4em', y: '-1em', width: '4.8em', height: '2em', rx: 7 });
    drawn(this.monitor, 'text', {}, 'monitor');
    this.listen(this.monitor, 'monitor');
    this.ruler = document.createElement('canvas').getContext('2d');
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

  // draw shows a scene with these calls. `pointed` has the nodes that a cue is about. `picked` has the names of the
  // predicted nodes while they can be picked. With a `tool`, nodes are buttons, and so is the monitor if the tool can
  // cut it off. If `still` is true, messages do not move.
  draw(scene, lens, { calls, pointed, picked, tool, still }) {
    const { state, episode, t } = scene;
    const { order, walls, shift, gap } = seats(state), scale = radius / (1 + gap / 2);
    this.size = Math.min(34, 400 / order.length);
    this.spots = new Map(order.map((i, place) => {
      const a = 2 * Math.PI * place / order.length, [x, y] = shift(i);
      return [i, [(Math.sin(a) + x / 2) * scale, (y / 2 - Math.cos(a)) * scale]];
    }));
    const begun = t > episode.from, all = lens.mesh && !begun ? [...this.spots.values()] : [];
    setAttribute(this.mesh, 'd', all.flatMap((a, i) => all.slice(0, i).map((b) => `M${a}L${b}`)).join(''));
    this.walls = walls.map(({ to, at }) => ({ to, at: at * scale }));
    this.drawWalls(state);
    const monitored = episode.monitored && !lens.nodesOnly;
    setAttributes(this.monitor, {
      display: monitored ? null : 'none', role: tool === 'partition' ? 'button' : null,
      tabindex: tool === 'partition' ? 0 : null,
    });
    const heard = order.filter((i) => monitored && t - state.beatAt[i] < 1.1 * episode.run.heartbeat);
    setAttribute(this.spokes, 'd', heard.map((i) => `M${this.spots.get(i)}L${monitorAt}`).join(''));
    this.drawBeats(monitored && begun && !still ? episode.beats : [], t);
    this.drawCalls(scene, begun ? calls : [], still);
    const remarks = [];
    patchList(this.nodes, order, (i) => i, (i) => this.makeNode(state.name(i)), (g, i) => {
      remarks.push(this.drawNode(g, scene, i, lens.node(scene, i)));
      setAttributes(g, {
        'data-pointed': pointed.includes(i) ? '' : null, role: picked ? 'checkbox' : tool ? 'button' : 'img',
        tabindex: picked || tool ? 0 : null, 'aria-checked': picked ? picked.includes(state.name(i)) : null,
      });
    });
    this.drawRemarks(remarks);
  }

  // drawWalls shows partitions, a monitor that is cut off alone, and cut links.
  drawWalls(state) {
    const lines = this.walls.map(({ to: [x, y], at }) =>
      `M${x * at - y * 230},${y * at + x * 230}l${y * 460},${-x * 460}`);
    if (state.order.every((i) => state.unheard(i))) lines.push('M116,-262L274,-122');
    for (const link of state.oneWay) {
      const [from, to] = [link.from, link.to].map((name) => state.nodes.findIndex((n) => n.name === name));
      if (from >= 0 && to >= 0) lines.push(`M${this.way({ from, to }).join('L')}`);
      else if (from >= 0) lines.push(`M${this.spots.get(from)}Q20,${monitorAt[1]} ${monitorAt}`);
    }
    setAttribute(this.wall, 'd', lines.join(''));
  }

  makeNode(name) {
    const g = drawn(null, 'g', { class: 'node', 'data-name': name });
    drawn(g, 'circle', { class: 'halo' });
    drawn(g, 'circle', { class: 'arc', pathLength: 1, transform: 'rotate(-90)' });
    drawn(g, 'circle', { class: 'body' });
    drawn(g, 'path', { class: 'level' });
    drawn(g, 'text', { class: 'number' }, name.replace('node', ''));
    const remarks = drawn(g, 'g', { class: 'remarks' });
    drawn(remarks, 'rect', { height: '1.4em', rx: '.7em' });
    for (let k = 0; k < 3; k++) drawn(remarks, 'text', { class: 'note' });
    this.listen(g, name);
    return g;
  }

  // drawNode draws a node, and returns its remarks.
  drawNode(g, { episode, state }, i, { is = '', arc = 0, share = 0, tag = null, note = '' }) {
    const [halo, ring, body, filled, number, remarks] = g.children, [x, y] = this.spots.get(i), r = this.size;
    const fate = fates[state.fate[i]], failed = episode.failed(state, i), look = failed ? 'failed' : is;
    const texts = (fate ? [fate] : [tag?.text, failed && 'alive!', note]).filter(Boolean);
    setAttributes(g, {
      transform: `translate(${x} ${y})`, 'data-is': look, 'data-fate': fate ?? null,
      'data-tag': tag && !fate ? tag.kind : null,
      'aria-label': [state.name(i), ['failed', 'knows'].includes(look) ? look : share > 0 && 'suspected',
        ...texts.map((text) => text === tag?.text && tag.said || text)].filter(Boolean).join(', '),
    });
    setAttribute(halo, 'r', r * 1.6);
    setAttributes(ring, { r: r * 1.2, 'stroke-width': r * 0.2, 'stroke-dasharray': `${failed ? 0 : arc} 1` });
    setAttribute(body, 'r', r);
    setAttribute(filled, 'd', level(r - 1, failed ? 0 : share));
    setAttribute(number, 'font-size', r * 0.9);
    return { root: remarks, spot: [x, y], texts, tag: fate ? null : tag };
  }

  // drawRemarks places the first remark of every node before any second one. A tag without room shrinks to a sign, and
  // other remarks without room are left out. The node's label has them all.
  drawRemarks(all) {
    const zoom = this.svg.getScreenCTM()?.a, { width, height } = this.svg.getBoundingClientRect();
    if (!zoom || !all.length) return;
    const { fontSize, fontFamily } = getComputedStyle(all[0].root), em = parseFloat(fontSize);
    this.ruler.font = `650 ${fontSize} ${fontFamily}`;
    // A tag just below the monitor would seem to be its own.
    const monitor = { x: monitorAt[0], y: monitorAt[1], width: 5.2 * em, height: 5 * em };
    const frame = { width: width / zoom, height: height / zoom };
    const room = new Room(frame, [...this.spots.values()], 1.3 * this.size, [monitor]);
    const place = (spot, text, margin) => {
      const wide = text && this.ruler.measureText(text).width + margin * em;
      const at = text && room.take(spot, wide + 2, 1.4 * em + 1);
      return at && { ...at, wide, text };
    };
    for (let k = 0; k < 3; k++) {
      for (const { root, spot, texts, tag } of all) {
        const tagged = tag && k === 0, line = root.children[k + 1];
        const { x = 0, y = 0, wide = 0, text = '' } = place(spot, texts[k], tagged ? 0.8 : 0.2) ||
          tagged && place(spot, tag.kind === 'suspects' ? '?' : '✕', 0.8) || {};
        if (k === 0) setAttributes(root.firstChild, { x: x - wide / 2, y: y - 0.7 * em, width: wide });
        setAttributes(line, { x, y });
        setText(line, text);
      }
    }
  }

  // drawBeats lets each heartbeat travel in the time before the monitor gets it.
  drawBeats(beats, t) {
    patchList(this.beats, beats.filter((e) => e.t > t && e.t < t + beatTravel), (e) => e,
      () => drawn(null, 'path', { 'data-sign': 'beat', d: signs.beat[0] }), (dot, e) => {
        const left = (e.t - t) / beatTravel, from = this.spots.get(e.node);
        setAttribute(dot, 'transform', `translate(${monitorAt.map((v, k) => v + left * (from[k] - v))})`);
      });
  }

  // drawCalls shows each message on its way. Its trace then fades.
  drawCalls({ episode, t }, calls, still) {
    const fades = episode.pings ? 0.45 : 1.5;
    patchList(this.calls, calls.filter((c) => c.leaves <= t && t < c.arrives + fades), (c) => c.id, () => {
      const g = drawn(null, 'g', { class: 'call' });
      drawn(g, 'path', { class: 'trace' });
      drawn(g, 'path');
      return g;
    }, (g, c) => {
      const share = still ? 1 : Math.min(1, (t - c.leaves) / (c.arrives - c.leaves));
      const sign = signOf(episode, c, share === 1);
      const points = this.way(c), gone = points.slice(0, 1 + Math.floor(share * (points.length - 1)));
      setAttribute(g, 'opacity', Math.min(1, 2 - 2 * (t - c.arrives) / fades));
      setAttribute(g.firstChild, 'd', `M${gone.join('L')}`);
      setAttributes(g.lastChild, { 'data-sign': sign, d: signs[sign][0], transform: `translate(${gone.at(-1)})` });
    });
  }

  // way returns points on a curve from the caller to the callee, or to the wall between them.
  way({ from, to, cut }) {
    const inward = 1 - 1.45 * this.size / radius, steps = 60;
    const [a, b] = [from, to].map((i) => this.spots.get(i).map((v) => v * inward));
    const points = Array.from({ length: steps + 1 }, (_, step) => {
      const s = step / steps, u = 1 - s;
      return a.map((v, k) => Math.round(10 * (u * u * v + 0.6 * u * s * (v + b[k]) + s * s * b[k])) / 10);
    });
    const [wall] = this.walls, beyond = ([x, y]) => x * wall.to[0] + y * wall.to[1] > wall.at;
    if (!cut) return points;
    return wall ? points.filter((p) => beyond(p) === beyond(points[0])) : points.slice(0, steps / 2);
  }
}
