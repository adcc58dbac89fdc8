import { colours } from './colours.js';
import { allKnew } from './revival.js';
import { Surface } from './surface.js';
import { counted, describe, ending, instant, range, seconds, shortName } from './words.js';

const marksHeight = 34; // height of the marks at the top, at normal font size
const axisHeight = 20;
const mostLabels = 60;  // marks that look for room for a label
const mostDeaths = 64;  // whose suspicions the strip shows
const stripHeight = 14; // of the one lane of a closed timeline

// Timeline draws the whole run. Each node has a lane with its heartbeats, silences and verdicts,
// and the share of observers that suspect it. Marks at the top show actions. Brackets under a node
// that died measure the time from its death to the verdict. A closed timeline is a strip with the
// main marks, and one lane for all nodes that went down.
export class Timeline {
  // span is the visible range of time, which the timelines of two runs share: {from, to, open, whole}. whole
  // returns the start and the end of the longest possible range, which is visible if to is null.
  constructor(canvas, overlay, span, dirty) {
    this.surface = new Surface(canvas, dirty);
    this.overlay = new Surface(overlay, dirty);
    this.span = span;
    this.scroll = 0;
    this.everyone = false;
    this.passes = () => false; // reports whether a mark of the strip lies between its time and another one
    this.label = ''; // tells the timelines of two runs apart
  }

  // rows returns the lanes with their positions. With more than 40 nodes, it returns only those that
  // died, were declared failed or are selected, and the most suspected others up to 24 in all.
  rows(history, state, chosen) {
    const scale = this.letter / 11;
    const high = Math.round((state.n <= 12 ? 20 : state.n <= 40 ? 16 : 14) * scale);
    const chronicle = history.chronicle;
    const fell = new Map();
    for (const d of chronicle.deaths) fell.set(d.node, (fell.get(d.node) ?? []).concat(d));
    let nodes = state.order;
    if (nodes.length > 40 && !this.everyone) {
      const told = nodes.filter((i) => fell.has(i) || chosen.includes(i) || chronicle.lanes[i]?.verdicts.length);
      const rest = nodes.filter((i) => !told.includes(i))
        .sort((a, b) => this.worst(chronicle, b) - this.worst(chronicle, a)).slice(0, Math.max(0, 24 - told.length));
      const kept = new Set([...told, ...rest]);
      nodes = nodes.filter((i) => kept.has(i));
    }
    const room = this.layout.height - this.layout.top - this.layout.bottom;
    if (nodes.length * high > room) {
      nodes = nodes.slice().sort((a, b) => fell.has(b) + chosen.includes(b) - fell.has(a) - chosen.includes(a));
    }
    let y = 0;
    const rows = nodes.map((i) => {
      const deaths = fell.get(i) ?? [];
      const row = { node: i, y, lane: high, high: high + (deaths.length ? Math.round(19 * scale) : 0), deaths };
      y += row.high;
      return row;
    });
    this.total = y;
    this.shown = nodes.length;
    return rows;
  }

  worst(chronicle, i) {
    let worst = 0;
    for (const s of chronicle.lanes[i]?.share ?? []) if (s > worst) worst = s;
    return worst;
  }

  window() {
    const { from, to } = this.span;
    if (to !== null) return { from, to };
    const [start, finish] = this.span.whole();
    return { from: start, to: Math.max(finish, start + 1) };
  }

  lay(state) {
    const k = colours();
    this.letter = k.letter;
    this.large = document.documentElement.dataset.type === 'large';
    // The lanes of two runs begin at the same place.
    this.span.longest = state.order.reduce((m, i) => Math.max(m, state.name(i).length), this.span.longest ?? 5);
    if (this.label) this.span.longest = Math.max(this.span.longest, this.label.length);
    const names = this.span.open || this.label ? Math.min(this.span.longest, 14) : 0;
    const x = Math.min(this.surface.width * 0.25, this.letter * (1.4 + names * 0.6));
    const right = Math.round(1.3 * this.letter);
    const { from, to } = this.window();
    const top = Math.round((this.span.open ? marksHeight : marksHeight - 4) * this.letter / 11);
    const bottom = Math.round((this.span.open ? axisHeight : axisHeight - 3) * this.letter / 11);
    const { width, height } = this.surface;
    this.layout = { x, width: Math.max(10, width - x - right), from, to, top, bottom, height };
    return this.layout;
  }

  // need returns the height that the canvas needs.
  need() { return (this.layout?.top ?? marksHeight) + (this.layout?.bottom ?? axisHeight) + (this.total ?? 0) + (this.span.open ? 4 : 0); }

  xOf(t) {
    const l = this.layout;
    return l.x + (t - l.from) / (l.to - l.from) * l.width;
  }

  timeAt(x) {
    const l = this.layout;
    return l.from + (x - l.x) / l.width * (l.to - l.from);
  }

  nodeAt(y) {
    const l = this.layout;
    if (!l || y < l.top || y > l.height - l.bottom) return -1;
    const at = y - l.top + this.scroll;
    return this.lanes?.find((r) => at >= r.y && at < r.y + r.high)?.node ?? -1;
  }

  zoom(factor, t) {
    const [start, finish] = this.span.whole();
    const { from, to } = this.window();
    const whole = Math.max(1, finish - start);
    const length = Math.min(whole, Math.max(0.05, (to - from) * factor));
    if (length >= whole) { this.span.to = null; return; }
    const share = (t - from) / (to - from);
    this.span.from = Math.min(Math.max(start, t - share * length), finish - length);
    this.span.to = this.span.from + length;
  }

  shift(seconds) {
    if (this.span.to === null) return;
    const [start, finish] = this.span.whole();
    const length = this.span.to - this.span.from;
    this.span.from = Math.min(Math.max(start, this.span.from + seconds), Math.max(start, finish - length));
    this.span.to = this.span.from + length;
  }

  // follow moves the visible range so that time t is in view.
  follow(t) {
    if (this.span.to === null || (t >= this.span.from && t <= this.span.to)) return false;
    const [start, finish] = this.span.whole();
    const length = this.span.to - this.span.from;
    this.span.from = Math.max(start, Math.min(t - length * 0.1, Math.max(finish, t) - length));
    if (t > this.span.from + length) this.span.from = t - length;
    this.span.to = this.span.from + length;
    return true;
  }

  draw({ history, state, t, chosen, finish }) {
    const c = this.surface.begin();
    const k = colours();
    if (!state.n) return;
    const l = this.lay(state);
    this.lanes = this.span.open ? this.rows(history, state, chosen) : [];
    if (!this.span.open) this.total = stripHeight;
    const room = l.height - l.top - l.bottom;
    this.scroll = Math.max(0, Math.min(this.scroll, this.total - room));
    c.font = `${this.letter}px ${k.font}`;
    c.textBaseline = 'middle';
    c.save();
    c.beginPath();
    c.rect(0, l.top, this.surface.width, room);
    c.clip();
    for (const row of this.lanes) {
      const y = l.top + row.y - this.scroll;
      if (y + row.high < l.top || y > l.top + room) continue;
      this.drawLane(c, k, l, history, state, row, y, chosen, finish);
    }
    if (!this.span.open) this.drawStrip(c, k, l, history.chronicle, finish);
    c.restore();
    Object.assign(c, { fillStyle: k.ink, textAlign: 'right', font: `600 ${this.letter}px ${k.font}` });
    c.fillText(this.label, l.x - 7, this.span.open ? l.top / 2 : l.top + room / 2, l.x - 8);
    this.drawMarks(c, k, l, history, room, t);
    this.drawAxis(c, k, l);
  }

  // drawStrip shows when a node was down, how far its observers were, and when it was declared failed.
  drawStrip(c, k, l, chronicle, finish) {
    const fill = (colour, from, to) => {
      const a = this.xOf(Math.max(from, l.from));
      c.fillStyle = colour;
      c.fillRect(a, l.top, Math.max(2, this.xOf(to ?? finish) - a), stripHeight);
    };
    fill(k.faint, l.from, finish);
    const deaths = chronicle.deaths.slice(-mostDeaths);
    for (const { at, end } of deaths) fill(k.line, at, end);
    for (const { node, at, verdict, end } of deaths) {
      const during = { from: at, to: verdict ?? end ?? finish };
      c.save();
      c.beginPath();
      c.rect(this.xOf(during.from), l.top, this.xOf(during.to) - this.xOf(during.from), stripHeight);
      c.clip();
      this.drawShare(c, k, during, chronicle.lanes[node], l.top + stripHeight, stripHeight, finish);
      c.restore();
    }
    for (const lane of chronicle.lanes) for (const v of lane.verdicts) fill(k.failed, v.from, v.to);
  }

  drawLane(c, k, l, history, state, row, y, chosen, finish) {
    const lane = history.chronicle.lanes[row.node];
    const middle = y + row.lane / 2, bottom = y + row.lane - 2, tall = row.lane - 5;
    c.textAlign = 'right';
    c.fillStyle = chosen.includes(row.node) ? k.watch : row.deaths.length ? k.ink : k.soft;
    c.font = `${chosen.includes(row.node) || row.deaths.length ? '600 ' : ''}${this.letter}px ${k.font}`;
    c.fillText(shortName(state.name(row.node)), l.x - 7, middle, l.x - 8);
    c.fillStyle = k.line;
    c.fillRect(l.x, bottom, l.width, 1);
    if (!lane) return;
    c.save();
    c.beginPath();
    c.rect(l.x, y, l.width, row.high);
    c.clip();
    for (const f of lane.fates) {
      const a = this.xOf(f.from), b = this.xOf(f.to ?? finish);
      hatch(c, a, y + 2, b - a, row.lane - 4, k.soft);
    }
    this.drawShare(c, k, l, lane, bottom, tall, finish);
    for (const v of lane.verdicts) {
      const a = this.xOf(v.from), b = this.xOf(v.to ?? finish);
      c.fillStyle = k.failed;
      c.fillRect(a, y + 2, Math.max(2, b - a), row.lane - 4);
      c.fillStyle = k.panel;
      c.font = `600 ${Math.min(this.letter, row.lane - 5)}px ${k.font}`;
      c.textAlign = 'left';
      if (b - a > 44) c.fillText('failed', Math.max(a, l.x) + 5, middle);
    }
    this.drawBeats(c, k, l, lane, bottom, tall);
    c.restore();
    for (const death of row.deaths) this.drawBracket(c, k, l, death, y + row.lane, row.high - row.lane, finish);
  }

  drawBeats(c, k, l, lane, bottom, tall) {
    const high = Math.max(3, tall * 0.38);
    c.fillStyle = k.alive;
    let last = -Infinity;
    for (let b = firstAfter(lane.beats, l.from); b < lane.beats.length && lane.beats[b] <= l.to; b++) {
      const x = Math.round(this.xOf(lane.beats[b]));
      if (x - last < 2) continue; // heartbeats that are too dense to count are thinned out
      c.fillRect(x, bottom - high, 1, high);
      last = x;
    }
  }

  drawShare(c, k, l, lane, bottom, tall, finish) {
    if (!lane.share.length) return;
    c.fillStyle = k.suspect;
    // The colour is strong if more than half of the observers suspect the node, and pale otherwise.
    for (const [low, high, strength] of [[0, 0.5, 0.5], [0.5, Infinity, 0.9]]) {
      c.globalAlpha = strength;
      c.beginPath();
      this.pathShare(c, l, lane, bottom, tall, finish, (s) => s > low && s <= high);
      c.fill();
    }
    c.globalAlpha = 1;
  }

  pathShare(c, l, { shareAt, share }, bottom, tall, finish, wanted) {
    for (let s = Math.max(0, firstAfter(shareAt, l.from) - 1); s < shareAt.length && shareAt[s] <= l.to; s++) {
      if (!wanted(share[s])) continue;
      const a = this.xOf(shareAt[s]), b = this.xOf(shareAt[s + 1] ?? finish);
      const high = Math.max(1.5, tall * share[s]);
      c.rect(a, bottom - high, Math.max(0.7, b - a), high);
    }
  }

  drawBracket(c, k, l, death, y, high, finish) {
    if (death.untimed) return;
    const stops = [[death.at, death.from], [death.first, 'first suspicion'],
      [death.last, 'last suspicion'], [death.verdict, 'verdict']].filter(([t]) => t !== null);
    const line = y + 3.5;
    c.save();
    c.beginPath();
    c.rect(l.x, y - 2, l.width, high + 2);
    c.clip();
    c.strokeStyle = c.fillStyle = k.ink;
    c.lineWidth = 1;
    c.textAlign = 'center';
    c.font = `${this.letter}px ${k.font}`;
    stops.forEach(([t, word], s) => {
      const x = this.xOf(t);
      c.beginPath();
      c.moveTo(x, y);
      c.lineTo(x, line + 4);
      c.stroke();
      const next = stops[s + 1];
      if (!next) {
        const open = death.verdict === null && death.end === null;
        if (open) c.fillText('…', Math.min(this.xOf(finish), l.x + l.width) + 6, line);
        return;
      }
      const x2 = this.xOf(next[0]);
      c.beginPath();
      c.moveTo(x, line);
      c.lineTo(x2, line);
      c.stroke();
      const full = `${seconds(next[0] - t)} to ${next[1]}`, brief = seconds(next[0] - t);
      const room = x2 - x - 6;
      const text = c.measureText(full).width < room ? full : c.measureText(brief).width < room ? brief : '';
      if (text) c.fillText(text, (Math.max(x, l.x) + Math.min(x2, l.x + l.width)) / 2, line + this.letter * 0.75);
      if (s === 0 && c.measureText(word).width < x - l.x && room > 0) {
        c.textAlign = 'right';
        c.fillText(word, x - 4, line + this.letter * 0.4);
        c.textAlign = 'center';
      }
    });
    c.restore();
  }

  drawMarks(c, k, l, history, room, t) {
    c.save();
    c.beginPath();
    c.rect(l.x, 0, l.width + 12, l.top + room);
    c.clip();
    for (const d of history.chronicle.deafness) {
      c.fillStyle = k.soft;
      c.globalAlpha = 0.14;
      c.fillRect(this.xOf(d.from), l.top, this.xOf(d.to ?? l.to) - this.xOf(d.from), room);
      c.globalAlpha = 1;
    }
    for (const d of this.span.open ? history.chronicle.cases : []) {
      const a = this.xOf(d.from), b = this.xOf(d.to ?? l.to);
      c.fillStyle = k.select;
      c.fillRect(a, l.top - 4, Math.max(2, b - a), 3);
    }
    // The most important marks get their labels first. Of several verdicts in a row, the first one matters most.
    const marks = history.chronicle.entries.filter((e) => weight(e) > (this.span.open ? 0 : 1))
      .map((e, i, all) => ({ ...e, weight: e.kind === 'verdict' && all[i - 1]?.kind === e.kind ? 2 : weight(e) }))
      .filter((e) => e.t >= l.from && e.t <= l.to).sort((a, b) => b.weight - a.weight);
    const half = (l.top - 3) / 2, labels = [];
    this.passes = (to) => !this.span.open && marks.some((e) => (e.t > t) !== (e.t > to));
    const places = marks.slice(0, 24).map((e) => Math.round(this.xOf(e.t)));
    c.textAlign = 'left';
    c.font = `${this.letter}px ${k.font}`;
    for (const [rank, e] of marks.entries()) {
      const x = Math.round(this.xOf(e.t));
      const caseColour = this.span.open ? k.select : k.ink;
      c.fillStyle = e.kind === 'verdict' && e.event.failed ? k.failed : e.kind === 'case' ? caseColour : k.ink;
      const strength = e.t > t && !this.span.open ? 0.5 : 1;
      c.globalAlpha = this.span.open ? 0.45 : strength;
      c.fillRect(x, l.top - 4, 1, room + 4);
      c.globalAlpha = strength;
      if (rank >= mostLabels) continue;
      const text = brief(e, history.head), label = placeLabel(labels, places, x, c.measureText(text).width, l);
      if (!label) continue;
      labels.push(label);
      c.fillText(text, label.left, half * (label.row + 0.5) + 1);
      c.fillRect(x, half * label.row + 1, 1, l.top - half * label.row - 1);
    }
    c.restore();
  }

  drawAxis(c, k, l) {
    const y = l.height - l.bottom;
    const step = tick((l.to - l.from) / Math.max(2, l.width / 90));
    c.strokeStyle = k.line;
    c.fillStyle = k.soft;
    c.font = `${this.letter}px ${k.font}`;
    c.textAlign = 'center';
    c.lineWidth = 1;
    this.ticks = []; // [left, right] of each label
    c.beginPath();
    for (let t = Math.ceil(l.from / step) * step; t <= l.to + 1e-9; t += step) {
      const x = this.xOf(t);
      c.moveTo(x, y);
      c.lineTo(x, y + 4);
      const text = step < 1 ? t.toFixed(step < 0.1 ? 2 : 1) : String(Math.round(t));
      const label = `${text.replace('-', '−')} s`, half = c.measureText(label).width / 2 + 1;
      c.fillText(label, x, y + l.bottom / 2 + 3);
      this.ticks.push([x - half, x + half]);
    }
    c.moveTo(l.x, y);
    c.lineTo(l.x + l.width, y);
    c.stroke();
  }

  drawPlayhead(t, hover) {
    const c = this.overlay.begin();
    const l = this.layout;
    if (!l) return;
    const k = colours();
    const line = (at, colour, alpha, wide, stays) => {
      const x = this.xOf(stays ? Math.min(at, l.to) : at);
      if (x < l.x - 1 || x > l.x + l.width + 1) return;
      c.globalAlpha = alpha;
      c.fillStyle = colour;
      const top = this.span.open ? 0 : l.top - 4;
      c.fillRect(Math.round(x) - wide / 2, top, wide, l.height - l.bottom - top + 2);
      c.globalAlpha = 1;
      if (alpha < 1) return;
      const text = instant(at);
      c.font = `600 ${this.letter}px ${k.font}`;
      const half = c.measureText(text).width / 2 + 5;
      const middle = Math.min(Math.max(x, l.x + half - 8), l.x + l.width + 10 - half);
      c.fillStyle = k.panel; // no half of a label peeps out
      for (const [left, right] of this.ticks.filter(([a, b]) => a < middle + half && b > middle - half)) {
        c.fillRect(left, l.height - l.bottom + 4, right - left, l.bottom);
      }
      c.fillStyle = colour;
      c.beginPath();
      c.roundRect(middle - half, l.height - l.bottom + 1, 2 * half, l.bottom - 2, 4);
      c.fill();
      c.fillStyle = k.panel;
      c.textAlign = 'center';
      c.textBaseline = 'middle';
      c.fillText(text, middle, l.height - l.bottom / 2 + 0.5);
    };
    if (!this.span.open) { // what has not happened yet is pale
      c.globalAlpha = 0.55;
      c.fillStyle = k.panel;
      c.fillRect(this.xOf(t), l.top, this.overlay.width, stripHeight);
      c.globalAlpha = 1;
    }
    if (hover !== null) line(hover, k.soft, 0.5, 1);
    line(t, k.select, 1, 2, this.span.to === null); // a live run's present may be later than the last drawing
  }
}

// weight returns how important the mark of an entry is. 0: it has none; 1: only the lanes show it.
function weight({ kind, event: e }) {
  if (kind === 'verdict') return e.failed || e.dead ? 3 : e.false ? 2 : 1;
  if (kind === 'act') return ['mark', 'menu'].includes(e.what) ? 1 : 4;
  if (kind === 'case') return e.what === 'end' && e.result?.rests_on ? 2 : 1;
  if (kind === 'away') return e.text ? 2 : 0;
  return { deaf: 2, end: 1 }[kind] ?? 0;
}

// placeLabel returns room for the label of a mark at x, in one of two rows and on either side. A label meets neither
// another label nor the line of one above it. It stays clear of the places of other marks if it can. placeLabel returns
// undefined if there is no room.
function placeLabel(labels, places, x, wide, l) {
  const covers = (label, at) => at > label.left - 3 && at < label.right + 3;
  const crosses = (line, label) => line.row < label.row && covers(label, line.x);
  const meet = (a, b) => a.row === b.row && a.left < b.right + 10 && b.left < a.right + 10;
  const free = [[1, x - wide - 4], [1, x + 4], [0, x - wide - 4], [0, x + 4]]
    .map(([row, left]) => ({ x, row, left, right: left + wide }))
    .filter((a) => a.left >= l.x && a.right <= l.x + l.width + 11 &&
      !labels.some((b) => meet(a, b) || crosses(a, b) || crosses(b, a)));
  return free.find((a) => !places.some((at) => covers(a, at))) ?? free.find((a) => a.row === 0) ?? free[0];
}

function brief(entry, state) {
  const e = entry.event;
  if (entry.kind === 'verdict' && !e.failed && state.run?.alone) return `verdict on ${state.name(e.node)} ends`;
  if (e.dead && !e.failed) return `${state.name(e.node)} wrongly alive`;
  if (entry.kind === 'verdict') return `${state.name(e.node)} ${e.failed ? 'declared failed' : 'is alive'}`;
  if (entry.kind === 'case' && e.result?.rests_on) return allKnew(e.result) ? 'all know of the return' : 'case 3 ends';
  if (entry.kind === 'deaf') return e.text ? 'the monitor hears too little' : 'it hears again';
  if (entry.kind === 'away') return 'no news from the monitor';
  if (entry.kind === 'end') return ending({ verdict: e.verdict });
  let text = describe(e, state);
  const names = range(state, e.nodes ?? []), hidesVerb = names.length > 20 && text.length > 34;
  if ((hidesVerb || e.nodes?.length > 2) && !state.machines.length) {
    text = text.replace(names, counted(e.nodes.length, 'node'));
  }
  return text.length > 34 ? `${text.slice(0, 33)}…` : text;
}

function hatch(c, x, y, w, h, colour) {
  if (w <= 0) return;
  c.save();
  c.beginPath();
  c.rect(x, y, w, h);
  c.clip();
  c.strokeStyle = colour;
  c.globalAlpha = 0.35;
  c.lineWidth = 1;
  c.beginPath();
  for (let s = x - h; s < x + w; s += 6) {
    c.moveTo(s, y + h);
    c.lineTo(s + h, y);
  }
  c.stroke();
  c.restore();
}

function firstAfter(sorted, t) {
  let low = 0, high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (sorted[middle] < t) low = middle + 1; else high = middle;
  }
  return low;
}

// tick returns the smallest round step of an axis that is at least as large as wanted.
export function tick(wanted) {
  const power = 10 ** Math.floor(Math.log10(wanted));
  return power * ([1, 2, 5].find((m) => m * power >= wanted) ?? 10);
}
