import { colours } from './colours.js';
import { along } from './picture.js';
import { signs } from './signs.js';
import { Up } from './state.js';
import { Surface } from './surface.js';
import { tick } from './timeline.js';

const bar = [-9, 9];  // where a bar begins and ends, as distances outside the ring
const tip = [12, 20]; // the same for its tag
const layers = ['alive', 'soft', 'watch', 'back', 'suspect', 'failed']; // colours of bars, from the bottom
const bodies = { '': 'alive', subject: 'watch', back: 'back', silent: 'soft', failed: 'failed' };
const losses = ['refused', 'unanswered', 'waits'];

// hairline returns the width of just under one pixel. Such lines are drawn much faster than wider ones.
const hairline = (c) => 0.99 / c.getTransform().a;

// Ring draws a cluster that is too large for the picture, on a canvas below it and in its units. Each node is a bar
// with the colours of its disc, and a tip that stands for its tag.
export class Ring {
  constructor(canvas, dirty) {
    this.surface = new Surface(canvas, dirty);
    this.shapes = Object.fromEntries(losses.map((sign) => [sign, new Path2D(signs[sign][0])]));
  }

  clear() {
    if (this.drawn) this.surface.begin();
    this.drawn = false;
  }

  // draw shows the nodes where the picture has placed them. zoom is the number of pixels in one of its units.
  draw(picture, zoom, state, looks, calls) {
    const c = this.surface.begin(), k = colours();
    this.drawn = true;
    c.translate(this.surface.width / 2, this.surface.height / 2);
    c.scale(zoom, zoom);
    this.drawCalls(c, k, picture, state, calls);
    this.drawBars(c, k, picture, state, looks);
    this.drawNumbers(c, k, picture, state, Math.round(k.letter / zoom));
  }

  // Lines and signs of similar age are drawn together, which keeps 1,000 calls fast.
  drawCalls(c, k, picture, state, calls) {
    const n = picture.spots.size, steps = 4, r = n > 128 ? 1.7 : 3;
    const ages = Array.from({ length: steps }, () => ({ lines: new Path2D(), dots: new Path2D(), lost: [] }));
    for (const call of calls) {
      const { lines, dots, lost } = ages[Math.min(steps - 1, Math.floor(call.opacity * steps))];
      const curve = picture.curve(call), [x1, y1, mx, my] = curve, s = call.share * picture.reach(state, call);
      const [x, y] = along(curve, s);
      lines.moveTo(x1, y1);
      lines.quadraticCurveTo(x1 + (mx - x1) * s, y1 + (my - y1) * s, x, y);
      if (losses.includes(call.sign)) lost.push([call.sign, x, y]);
      else if (call.share < 1) {
        dots.moveTo(x + r, y);
        dots.arc(x, y, r, 0, 2 * Math.PI);
      }
    }
    ages.forEach(({ lines, dots, lost }, step) => {
      const opacity = (step + 1) / steps;
      c.strokeStyle = c.fillStyle = k.gossip;
      c.lineWidth = hairline(c);
      c.globalAlpha = opacity * Math.max(0.08, 2.2 / Math.sqrt(n));
      c.stroke(lines);
      c.globalAlpha = opacity;
      c.fill(dots);
      Object.assign(c, { strokeStyle: k.ink, lineWidth: 1.2 });
      const marks = new Path2D();
      for (const [sign, e, f] of lost) marks.addPath(this.shapes[sign], { a: 0.5, d: 0.5, e, f });
      c.stroke(marks);
    });
    c.globalAlpha = 1;
  }

  drawBars(c, k, picture, state, looks) {
    const paths = Object.fromEntries(layers.map((colour) => [colour, new Path2D()]));
    const line = (colour, i, [from, to]) => {
      paths[colour].moveTo(...picture.beyond(i, from));
      paths[colour].lineTo(...picture.beyond(i, to));
    };
    for (const i of state.order) {
      const is = looks.is(i), share = state.share(i), kind = looks.kind(i);
      line(is !== 'failed' && state.fate[i] !== Up ? 'soft' : bodies[is], i, bar);
      if (share > 0 && is !== 'failed') line('suspect', i, [bar[0], bar[0] + Math.max(1, share * (bar[1] - bar[0]))]);
      if (kind) line(kind === 'aware' ? 'back' : 'suspect', i, tip);
    }
    const width = Math.min(14, 880 / picture.spots.size);
    c.lineWidth = width * c.getTransform().a < 1.5 ? hairline(c) : width;
    for (const [colour, path] of Object.entries(paths)) {
      c.globalAlpha = colour === 'alive' ? 0.35 : 1;
      c.strokeStyle = k[colour];
      c.stroke(path);
    }
  }

  // drawNumbers writes round numbers beside the ring, away from the nodes that the picture shows.
  drawNumbers(c, k, picture, state, size) {
    const step = tick(picture.spots.size / 10), discs = [...picture.discs.values()];
    Object.assign(c, { font: `${size}px ${k.font}`, fillStyle: k.soft, textAlign: 'center', textBaseline: 'middle' });
    for (const i of state.order.filter((o) => state.number(o) % step === 0)) {
      const [x, y] = picture.beyond(i, tip[1] + 1.3 * size);
      if (discs.every(([u, v]) => Math.hypot(x - u, y - v) > 85)) c.fillText(state.number(i), x, y);
    }
  }
}
