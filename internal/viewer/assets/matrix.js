import { colours, rgb } from './colours.js';
import { Surface } from './surface.js';
import { tick } from './timeline.js';

// Matrix draws the monitor's suspect matrix: a row for each observer and a column for each observed
// node, in ring order. Cells without a suspicion are shaded by the age of the observer's last news.
// The column of the node that is closest to a verdict is framed. In it, observers that prevent the
// verdict are marked.
export class Matrix {
  constructor(canvas, dirty) {
    this.surface = new Surface(canvas, dirty);
    this.image = document.createElement('canvas');
    this.zoom = 1;
    this.left = this.top = 0; // in cells
  }

  lay(n, state) {
    const { width, height } = this.surface;
    const k = colours();
    const letter = k.letter;
    const digits = state.order.reduce((m, i) => Math.max(m, String(state.number(i)).length), 0);
    const label = letter * (1.9 + 0.62 * digits), above = letter * 2.9;
    // The cells of a small cluster do not grow huge.
    let side = Math.max(20, Math.min(width - label - letter, height - above - 4, Math.max(n, 7) * letter * 3.3));
    // Whole pixels make all cells the same size. They are used if the matrix shrinks only a little.
    const whole = Math.floor(side * this.surface.scale / n) * n / this.surface.scale;
    if (whole > side * 0.92) side = whole;
    const cell = side * this.zoom / n;
    const seen = n / this.zoom;
    this.left = Math.max(0, Math.min(n - seen, this.left));
    this.top = Math.max(0, Math.min(n - seen, this.top));
    this.layout = { x: Math.round(label), y: Math.round(above), side, cell, n, seen, letter, digits };
    return this.layout;
  }

  // at returns the cell {by, of} at a point, as places in the ring, or null if there is none.
  at(x, y) {
    const l = this.layout;
    if (!l) return null;
    const column = Math.floor((x - l.x) / l.cell + this.left), row = Math.floor((y - l.y) / l.cell + this.top);
    if (x < l.x || y < l.y || x > l.x + l.side || y > l.y + l.side) return null;
    if (column < 0 || row < 0 || column >= l.n || row >= l.n) return null;
    return { row, column };
  }

  spot({ row, column }) {
    const l = this.layout;
    return { x: l.x + (column + 1 - this.left) * l.cell, y: l.y + (row + 1 - this.top) * l.cell };
  }

  magnify(factor, x, y) {
    const l = this.layout;
    if (!l) return;
    const column = this.left + (x - l.x) / l.cell, row = this.top + (y - l.y) / l.cell;
    this.zoom = Math.max(1, Math.min(Math.max(1, l.n / 6), this.zoom * factor));
    const cell = l.side * this.zoom / l.n;
    this.left = column - (x - l.x) / cell;
    this.top = row - (y - l.y) / cell;
  }

  pan(columns, rows) {
    this.left += columns;
    this.top += rows;
  }

  // reveal scrolls until a cell is visible.
  reveal({ row, column }) {
    const l = this.layout;
    if (column < this.left) this.left = column;
    if (row < this.top) this.top = row;
    if (column >= this.left + l.seen) this.left = column + 1 - l.seen;
    if (row >= this.top + l.seen) this.top = row + 1 - l.seen;
  }

  paint(state, t, order, k) {
    const n = order.length;
    if (this.image.width !== n || this.image.height !== n) {
      this.image.width = this.image.height = n;
      this.pixels = this.image.getContext('2d').createImageData(n, n);
      this.words = new Uint32Array(this.pixels.data.buffer);
    }
    if (this.version !== k.version) {
      this.version = k.version;
      this.shades = shades(k);
    }
    const { fresh, mute, suspect, mutedSuspect, failed, self, unheard } = this.shades;
    const { cell, heardAt } = state.grid;
    const scale = (fresh.length - 1) / (state.run?.fail || 10);
    const { tracesNews } = state;
    for (let r = 0, p = 0; r < n; r++) {
      const by = order[r], voiced = state.voice[by], base = by * state.cap;
      for (let c = 0; c < n; c++, p++) {
        const of = order[c];
        if (r === c) this.words[p] = self;
        else if (cell[base + of]) this.words[p] = !voiced ? mutedSuspect : state.failed[of] ? failed : suspect;
        else if (!voiced) this.words[p] = mute;
        else if (!tracesNews) this.words[p] = fresh[2];
        else {
          const age = (t - heardAt[base + of]) * scale;
          this.words[p] = age > 1e8 ? unheard : fresh[age < 0 ? 0 : age >= fresh.length ? fresh.length - 1 : age | 0];
        }
      }
    }
    this.image.getContext('2d').putImageData(this.pixels, 0, 0);
  }

  draw({ state, t, chosen, pointedCell, nearest }, notable) {
    const c = this.surface.begin();
    const order = state.order, n = order.length;
    if (!n) return;
    const k = colours();
    const l = this.lay(n, state);
    this.paint(state, t, order, k);
    c.imageSmoothingEnabled = l.cell < 1;
    c.drawImage(this.image, this.left, this.top, l.seen, l.seen, l.x, l.y, l.side, l.side);
    const from = { c: Math.floor(this.left), r: Math.floor(this.top) };
    const to = { c: Math.min(n, Math.ceil(this.left + l.seen)), r: Math.min(n, Math.ceil(this.top + l.seen)) };
    const x = (column) => l.x + (column - this.left) * l.cell, y = (row) => l.y + (row - this.top) * l.cell;
    c.save();
    c.beginPath();
    c.rect(l.x, l.y, l.side, l.side);
    c.clip();
    if (l.cell >= 9) this.drawSigns(c, k, l, state, order, from, to, x, y);
    if (l.cell >= 5) this.drawLines(c, k, l, from, to, x, y);
    const target = order.indexOf(nearest);
    if (target >= 0) this.drawNearest(c, k, l, state, order, target, x, y);
    for (const i of chosen) {
      const place = order.indexOf(i);
      if (place < 0) continue;
      c.strokeStyle = k.watch;
      c.lineWidth = 1.5;
      c.strokeRect(x(place), l.y + 0.75, l.cell, l.side - 1.5);
      c.strokeRect(l.x + 0.75, y(place), l.side - 1.5, l.cell);
    }
    if (pointedCell) {
      c.strokeStyle = k.ink;
      c.lineWidth = 2;
      c.strokeRect(x(pointedCell.column), y(pointedCell.row), l.cell, l.cell);
    }
    c.restore();
    c.strokeStyle = k.line;
    c.lineWidth = 1;
    c.strokeRect(l.x, l.y, l.side, l.side);
    this.drawNames(c, k, l, state, order, from, to, x, y, new Set([...chosen, ...notable]));
  }

  // drawSigns marks cells for readers who cannot tell the colours apart: a question mark means suspected,
  // a stroke the node itself.
  drawSigns(c, k, l, state, order, from, to, x, y) {
    c.font = `650 ${Math.round(Math.min(l.cell * 0.58, 1.7 * l.letter))}px ${k.font}`;
    Object.assign(c, { textAlign: 'center', textBaseline: 'middle' });
    for (let r = from.r; r < to.r; r++) {
      for (let q = from.c; q < to.c; q++) {
        if (r === q || !state.suspects(order[r], order[q])) continue;
        c.fillStyle = !state.voice[order[r]] ? k.soft : state.failed[order[q]] ? k.panel : '#000';
        c.fillText('?', x(q + 0.5), y(r + 0.54));
      }
    }
    // A corner marks a node that does not share the monitor's verdict.
    const corner = l.cell * 0.42;
    c.fillStyle = k.ink;
    c.beginPath();
    for (let r = from.r; r < to.r; r++) {
      for (let q = from.c; q < to.c; q++) {
        if (state.disagreesSince(order[r], order[q]) === null) continue;
        c.moveTo(x(q + 1) - corner, y(r));
        c.lineTo(x(q + 1), y(r));
        c.lineTo(x(q + 1), y(r) + corner);
      }
    }
    c.fill();
    c.strokeStyle = k.soft;
    c.lineWidth = 1;
    c.beginPath();
    for (let r = Math.max(from.r, from.c); r < Math.min(to.r, to.c); r++) {
      c.moveTo(x(r) + l.cell * 0.25, y(r) + l.cell * 0.25);
      c.lineTo(x(r) + l.cell * 0.75, y(r) + l.cell * 0.75);
    }
    c.stroke();
    // Rows of observers whose opinion does not count are struck through.
    c.beginPath();
    for (let r = from.r; r < to.r; r++) {
      if (state.voice[order[r]]) continue;
      c.moveTo(l.x, y(r) + l.cell / 2);
      c.lineTo(l.x + l.side, y(r) + l.cell / 2);
    }
    c.stroke();
  }

  drawLines(c, k, l, from, to, x, y) {
    c.strokeStyle = k.panel;
    c.lineWidth = 1;
    c.beginPath();
    for (let q = from.c; q <= to.c; q++) { c.moveTo(x(q), l.y); c.lineTo(x(q), l.y + l.side); }
    for (let r = from.r; r <= to.r; r++) { c.moveTo(l.x, y(r)); c.lineTo(l.x + l.side, y(r)); }
    c.stroke();
  }

  // drawNearest frames the column, and widens it if the cells are small.
  drawNearest(c, k, l, state, order, target, x, y) {
    const wide = Math.max(l.cell, 9);
    const left = Math.max(l.x, Math.min(l.x + l.side - wide, x(target) - (wide - l.cell) / 2));
    if (wide > l.cell) {
      c.imageSmoothingEnabled = false;
      c.drawImage(this.image, target, this.top, 1, l.seen, left, l.y, wide, l.side);
    }
    c.fillStyle = k.hold;
    c.beginPath();
    const radius = Math.min(5, l.cell * 0.24);
    for (let r = 0; r < l.n; r++) {
      const by = order[r];
      if (r === target || !state.voice[by] || state.suspects(by, order[target])) continue;
      const middle = y(r) + l.cell / 2;
      if (radius >= 1.2) {
        c.moveTo(left + wide / 2 + radius, middle);
        c.arc(left + wide / 2, middle, radius, 0, 2 * Math.PI);
      } else c.rect(left + wide / 2 - 1, y(r), 2, Math.max(0.6, l.cell));
    }
    c.fill();
    c.strokeStyle = k.ink;
    c.lineWidth = 2;
    c.strokeRect(left, l.y + 1, wide, l.side - 2);
  }

  // drawNames numbers the rows and the columns as the picture numbers the nodes. Nodes that matter come first.
  drawNames(c, k, l, state, order, from, to, x, y, notable) {
    const marked = (p) => notable.has(order[p]);
    const axis = (first, last, room, write) => {
      const least = room / l.cell, step = least > 1 ? tick(1.3 * least) : 1, taken = [];
      const all = Array.from({ length: last - first }, (_, p) => first + p);
      for (const p of [...all.filter(marked), ...all.filter((p) => state.number(order[p]) % step === 0)]) {
        if (taken.some((other) => Math.abs(other - p) < Math.max(1, least))) continue;
        taken.push(p);
        c.fillStyle = state.failed[order[p]] ? k.failed : marked(p) ? k.ink : k.soft;
        c.font = `${marked(p) ? '700 ' : ''}${l.letter}px ${k.font}`;
        write(state.number(order[p]), p + 0.5);
      }
    };
    c.textBaseline = 'middle';
    c.textAlign = 'right';
    axis(from.r, to.r, l.letter + 1, (text, r) => {
      if (y(r) >= l.y && y(r) <= l.y + l.side) c.fillText(text, l.x - 5, y(r));
    });
    c.textAlign = 'center';
    axis(from.c, to.c, l.letter * (0.62 * l.digits + 0.45), (text, q) => {
      if (x(q) >= l.x && x(q) <= l.x + l.side) c.fillText(text, x(q), l.y - 0.75 * l.letter);
    });
    c.fillStyle = k.soft;
    c.font = `${l.letter}px ${k.font}`;
    c.fillText('suspects node', l.x + l.side / 2, 0.7 * l.letter);
    c.save();
    c.translate(0.7 * l.letter, l.y + l.side / 2);
    c.rotate(-Math.PI / 2);
    c.fillText('observer', 0, 0);
    c.restore();
  }
}

// shades returns the pixel values of the cell colours, in the machine's byte order.
function shades(k) {
  const word = ([r, g, b]) => new Uint32Array(new Uint8ClampedArray([r, g, b, 255]).buffer)[0];
  const mix = (a, b, share) => a.map((v, i) => Math.round(v + (b[i] - v) * share));
  const [panel, alive, suspect, failed, line] = [k.panel, k.alive, k.suspect, k.failed, k.line].map(rgb);
  const steps = 24;
  return {
    fresh: Array.from({ length: steps }, (_, i) => word(mix(panel, alive, 0.05 + 0.3 * (i / (steps - 1)) ** 1.6))),
    mute: word(mix(panel, line, 0.55)),
    unheard: word(mix(panel, line, 0.3)),
    suspect: word(suspect),
    mutedSuspect: word(mix(panel, suspect, 0.4)),
    failed: word(failed),
    self: word(mix(panel, line, 0.9)),
  };
}
