// @ts-check
import { flying } from './calls.js';
import { patchList, setAttribute } from './dom.js';
import { latestFault, Looks } from './looks.js';
import { Picture } from './picture.js';
import { Ring } from './ring.js';
import { legendEntry, signs } from './signs.js';
import { Up } from './state.js';
import { range, seconds, tenths } from './words.js';

/** @typedef {import('./looks.js').Scene & {still: boolean}} Scene */

const mostDiscs = 40;   // nodes; a larger cluster is a ring of bars
const mostBeating = 16; // nodes; in a larger cluster, heartbeats would hide the messages
const mostCallouts = 8; // discs beside a ring of bars

/** @type {Record<string, [began: string, ended: string]>} */
const since = {
  death: ['the death', 'the restart'], pause: ['the pause', 'it resumed'], cut: ['the cut', 'the repair'],
  'last heartbeat': ['the last heartbeat', 'the return'], departure: ['it left', 'the restart'],
};

/**
 * clock returns the time since the last fault or repair, in two lines.
 * @param {Scene} scene
 */
function clock(scene) {
  const { at, fallen, risen } = latestFault(scene), [fault] = [...fallen, ...risen], passed = scene.t - at;
  if (!fault || (fallen.length ? fault.untimed : !scene.state.timed(at))) return [];
  return [passed < 100 ? `${tenths(passed)} s` : seconds(passed), `since ${since[fault.from][fallen.length ? 0 : 1]}`];
}

/**
 * monitor returns what the picture shows of the monitor. A heartbeat travels after it has arrived, as calls do.
 * @param {Scene} scene
 */
function monitor({ history, state, t, still }) {
  if (!state.run || state.run.alone) return null;
  const interval = state.run.heartbeat || 1, age = (/** @type {number} */ i) => (t - state.beatAt[i]) / interval;
  const n = state.order.length, late = Math.max(0, t - history.finish) / interval; // events of a live stream
  const heard = n > mostDiscs ? [] : state.order.filter((i) => state.beatAt[i] !== null && age(i) - late < 1.5);
  const moving = still || n > mostBeating ? [] : heard.filter((i) => age(i) >= 0 && age(i) < 0.5);
  return {
    heard, beats: moving.map((i) => ({ key: i, node: i, share: 2 * age(i) })),
    fate: state.monitorFate === Up ? null : 'down',
  };
}

// Cluster shows a run in the course's picture, and explains the picture's signs.
export class Cluster {
  /**
   * @param {HTMLElement} root has the picture, and the canvas for a ring of bars
   * @param {HTMLElement} legend
   * @param {() => void} resized
   */
  constructor(root, legend, resized) {
    this.root = root;
    this.legend = legend;
    this.picture = new Picture(root.querySelector('svg'), () => {});
    this.ring = new Ring(root.querySelector('canvas'), resized);
    this.bars = false;
    /** @type {Set<string>} Signs that come and go stay in the legend, so that it does not flicker. */
    this.seen = new Set();
  }

  // zoom returns the number of pixels in a unit of the picture.
  get zoom() {
    const { width, height } = this.picture.svg.viewBox.baseVal, { surface } = this.ring;
    return Math.min(Number(surface.width) / width, Number(surface.height) / height);
  }

  /** @param {Scene & {pointed: number}} scene */
  draw(scene) {
    const { state, t, still, chosen, pointed } = scene, n = state.order.length;
    const looks = this.looks = new Looks(scene), calls = flying(state, t, still);
    for (const { sign } of calls) this.seen.add(sign);
    this.bars = n > mostDiscs;
    const size = this.bars ? 'bars' : n > mostBeating ? 'many' : 'few';
    setAttribute(this.root, 'data-size', size);
    setAttribute(this.picture.svg, 'viewBox', size === 'many' ? '-295 -246 590 492' : '-295 -270 590 540');
    const { zoom, ring: { surface } } = this;
    if (!zoom) return;
    this.picture.svg.style.setProperty('--zoom', String(zoom)); // legible.js does not notice a new viewBox
    this.picture.frame(Number(surface.width) / zoom, Number(surface.height) / zoom, zoom);
    const wanted = new Set([pointed, ...chosen.slice().reverse(), ...looks.notable]);
    const callouts = [...wanted].filter((i) => state.order.includes(i)).slice(0, mostCallouts);
    this.picture.draw(state, {
      look: (/** @type {number} */ i) => ({ ...looks.look(i), ...this.bars && { tag: null } }),
      calls: this.bars ? [] : calls, monitor: monitor(scene),
      callouts: this.bars ? callouts : null, clock: clock(scene), pointed: [pointed],
      mesh: false, picked: null, tool: null,
    });
    if (this.bars) this.ring.draw(this.picture, zoom, state, looks, calls); else this.ring.clear();
  }

  // explain fills the legend.
  explain() {
    if (!this.looks) return;
    const { looks } = this, { back, count, subjects, scene: { state, chosen } } = looks, n = state.order.length;
    const some = (/** @type {(i: number) => unknown} */ test) => state.order.some(test);
    if (some((i) => state.count[i] > 0) || this.picture.shows('suspects')) this.seen.add('suspects').add('suspected');
    const short = this.bars || this.picture.short;
    const tag = (/** @type {number} */ i, /** @type {string} */ mark) =>
      this.bars ? 'outer mark:' : `“${short ? '' : state.number(i)}${mark}”:`;
    const [subject] = subjects, several = short && subjects.length !== 1;
    /** @type {Record<string, string | boolean | undefined>} */
    const meanings = {
      ...Object.fromEntries(Object.keys(signs).map((sign) => [sign, this.seen.has(sign)])),
      bar: this.bars,
      beat: n > 0 && n <= mostBeating && !state.run.alone && some((i) => state.beatAt[i] !== null),
      cut: state.cutAt !== null || state.faults.cuts.length > 0,
      lossy: state.faults.lossy.length > 0,
      down: some((i) => state.fate[i] !== Up && !state.failed[i]) && 'not running',
      silent: some((i) => looks.is(i) === 'silent'),
      failed: some((i) => state.failed[i]),
      back: back.size > 0,
      subject: chosen.length > 0 && 'selected',
      suspects: this.seen.has('suspects') && subjects.length > 0 &&
        `${tag(subject, '?')} suspects ${several ? `one of ${range(state, subjects)}` : state.name(subject)}`,
      aware: count && `${tag(count.node, '✓')} knows that ${state.name(count.node)} is back`,
    };
    const entries = Object.entries(meanings).filter(([, meaning]) => meaning);
    patchList(this.legend, entries, String, (/** @type {[string, string | true]} */ [sign, meaning]) =>
      legendEntry(sign, meaning === true ? undefined : meaning));
  }

  /**
   * spot returns the centre and the radius of a node in pixels, or null if the node is not in the picture.
   * @param {number} i
   */
  spot(i) {
    const { discs, spots, size } = this.picture, at = discs && spots && (discs.get(i) || spots.get(i));
    if (!at) return null;
    const { zoom, ring: { surface } } = this;
    return {
      x: Number(surface.width) / 2 + at[0] * zoom, y: Number(surface.height) / 2 + at[1] * zoom, r: Number(size) * zoom,
    };
  }

  /**
   * at returns the node at a point, or -1 if there is none.
   * @param {number} x
   * @param {number} y
   */
  at(x, y) {
    const { discs = [], spots = [], size } = this.picture, { zoom, ring: { surface } } = this;
    const u = (x - Number(surface.width) / 2) / zoom, v = (y - Number(surface.height) / 2) / zoom;
    let best = -1, nearest = Math.max(24, 1.6 * Number(size));
    for (const [i, spot] of [...spots, ...discs]) {
      const distance = Math.hypot(u - spot[0], v - spot[1]);
      if (distance < nearest) [best, nearest] = [i, distance];
    }
    return best;
  }
}
