import { drawn, patchList, setAttribute, setAttributes, setText } from './dom.js';
import { seats } from './seats.js';
import { Dead, Paused } from './state.js';

const radius = 196; // of the ring, in the units of the picture's viewBox
const fates = { [Dead]: 'dead', [Paused]: 'frozen' };

// Picture draws the cluster of a lesson through a lens. If nodes are predicted, they are check boxes.
export class Picture {
  constructor(svg, pick) {
    this.pick = pick;
    this.mesh = drawn(svg, 'path', { class: 'mesh' });
    this.wall = drawn(svg, 'path', { class: 'wall' });
    this.calls = drawn(svg, 'g');
    this.nodes = drawn(svg, 'g');
  }

  // draw shows a scene. `pointed` is the node that a cue is about. `picked` has the names of the
  // predicted nodes while they can be picked. If `still` is true, messages do not move.
  draw(scene, lens, { pointed, picked, still }) {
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
    setAttribute(this.wall, 'd', this.walls.map(({ to: [x, y], at }) =>
      `M${x * at - y * 230},${y * at + x * 230}l${y * 460},${-x * 460}`).join(''));
    this.drawCalls(scene, begun ? episode.calls.filter((c) => lens.call(scene, c)) : [], still);
    patchList(this.nodes, order, (i) => i, (i) => this.makeNode(state.name(i)), (g, i) => {
      this.drawNode(g, state, i, lens.node(scene, i));
      setAttributes(g, {
        'data-pointed': i === pointed ? '' : null, role: picked ? 'checkbox' : 'img', tabindex: picked ? 0 : null,
        'aria-checked': picked ? picked.includes(state.name(i)) : null,
      });
    });
  }

  makeNode(name) {
    const g = drawn(null, 'g', { class: 'node', 'data-name': name });
    drawn(g, 'circle', { class: 'halo' });
    drawn(g, 'circle', { class: 'arc', pathLength: 1, transform: 'rotate(-90)' });
    drawn(g, 'circle', { class: 'body' });
    drawn(g, 'text', { class: 'number' }, name.replace('node', ''));
    drawn(g, 'text', { class: 'note' });
    g.onclick = () => this.pick(name);
    g.onkeydown = (e) => {
      if (e.key !== ' ') return;
      e.preventDefault();
      this.pick(name);
    };
    return g;
  }

  drawNode(g, state, i, { is = '', arc = 0, note = '' }) {
    const [halo, ring, body, number, remark] = g.children, [x, y] = this.spots.get(i), r = this.size;
    const fate = fates[state.fate[i]], look = state.failed[i] ? 'failed' : is;
    setAttributes(g, {
      transform: `translate(${x} ${y})`, 'data-is': look, 'data-fate': fate ?? null,
      'aria-label': [state.name(i), fate, ['failed', 'suspects', 'knows'].includes(look) && look, note]
        .filter(Boolean).join(', '),
    });
    setAttribute(halo, 'r', r * 1.6);
    setAttributes(ring, { r: r * 1.2, 'stroke-width': r * 0.2, 'stroke-dasharray': `${state.failed[i] ? 0 : arc} 1` });
    setAttribute(body, 'r', r);
    setAttribute(number, 'font-size', r * 0.9);
    const text = fate ?? (state.failed[i] ? 'alive!' : note), out = (r * 1.45 + 14) / Math.hypot(x, y);
    // Long remarks have no room beside the ring.
    const beside = { x: x * out * 1.3, y: y * out }, aboveOrBelow = { x: 0, y: (y < -1 ? -1 : 1) * (r + 18) };
    setAttributes(remark, text.length > 6 ? aboveOrBelow : beside);
    setText(remark, text);
  }

  // drawCalls lets each message travel in the time before its event, so that its effect shows when it
  // arrives. The answer to a ping travels after its event.
  drawCalls({ episode: { travel }, t }, calls, still) {
    const progress = (c) => (t - c.t) / travel + (c.m === 'ping-ack' ? 0 : 1);
    patchList(this.calls, calls.filter((c) => progress(c) > 0 && progress(c) < 2), (c) => c.id, () => {
      const g = drawn(null, 'g', { class: 'call' });
      drawn(g, 'path');
      drawn(g, 'path', { class: 'head' });
      return g;
    }, (g, c) => {
      const share = progress(c), lost = c.lost && share >= 1;
      const points = this.way(c), gone = still ? points : points.slice(0, Math.ceil(share * points.length));
      const sign = lost ? 'm-7,-7l14,14m0,-14l-14,14' : 'h0';
      setAttributes(g, { opacity: Math.min(1, 2 - share), 'data-lost': lost ? '' : null });
      setAttribute(g.firstChild, 'd', `M${gone.join('L')}`);
      setAttribute(g.lastChild, 'd', `M${gone.at(-1)}${sign}`);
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
    return cut && wall ? points.filter((p) => beyond(p) === beyond(points[0])) : points;
  }
}
