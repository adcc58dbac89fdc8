// @ts-check
import { drawn, make, setAttribute, setText } from './dom.js';
import { Draft, ruleName } from './draft.js';
import { legible } from './legible.js';
import { phiOf } from './phi.js';
import { readRule } from './rule.js';
import { inTime, limits, networks, rivalOf, score, silences, total, usable } from './score.js';
import { legendEntry } from './signs.js';
import { counted, setting } from './words.js';

/**
 * @typedef {import('./score.js').Score} Score
 * @typedef {import('./score.js').Total} Total
 * @typedef {import('./score.js').Silence} Silence
 */

const firstRule = 'silence > 3';
const thresholds = [0.5, 1, 2, 3, 4, 5, 6, 8, 10]; // of phi, with a point on its curve each
const phiFail = 3.5;                               // s of T_fail, with which phi begins to learn
const mostMistakes = 60;                           // that the chart has room for

const aboutPhi = 'Phi learns too, and yet stays near the timeouts. It gains time on the steady network, and loses ' +
  'it on the others. There it also errs: it expects a bell curve, but the gaps on those networks are mostly 1 s, ' +
  'and a few are very long.';

/** @param {unknown} e */
const messageOf = (e) => e instanceof Error ? e.message : String(e);

/** @type {(limit: number) => import('./score.js').Rule} */
const timeout = (limit) => (silence) => silence > limit;

/** @type {(threshold: number) => import('./score.js').Rule} */
function accrued(threshold) {
  const known = new WeakMap();
  return (silence, gaps) => {
    if (!known.has(gaps)) known.set(gaps, phiOf(gaps, phiFail));
    return known.get(gaps)(silence) >= threshold;
  };
}

// Workshop lets the student write a rule of suspicion, and scores it at each change.
export class Workshop {
  /**
   * @param {(part: string) => any} at returns a part of the course's page
   * @param {(script: string) => Promise<import('./flights.js').Event[]>} simulate
   * @param {() => void} changed is called when the student has changed the rule
   */
  constructor(at, simulate, changed) {
    this.at = at;
    this.simulate = simulate;
    /** @type {Silence[][]} for each network */
    this.recorded = [];
    /** @type {Total[]} */
    this.timeouts = [];
    /** @type {Total[]} */
    this.phis = [];
    this.turn = 0;
    this.draft = new Draft(at('rule'), 'rule');
    this.draft.open(ruleName, firstRule);
    at('rule').oninput = () => { this.judge(); changed(); };
  }

  /** @returns {any} */
  get text() { return this.at('rule').value; }

  // Without a text, the editor gets the saved rule.
  set text(text) { this.draft.open(ruleName, firstRule, text); }

  /** @param {import('./score.js').Rule} rule */
  play(rule) { return this.recorded.map((network) => score(rule, network)); }

  // open records the networks that are still missing, and scores the rule.
  async open() {
    const turn = ++this.turn;
    this.say('The networks are being recorded …', '');
    try {
      for (const { script } of networks.slice(this.recorded.length)) {
        const recorded = silences(await this.simulate(script));
        if (turn !== this.turn) return;
        this.recorded.push(recorded);
      }
      if (!this.timeouts.length) {
        this.timeouts = limits.map((limit) => total(this.play(timeout(limit))));
        this.phis = thresholds.map((threshold) => total(this.play(accrued(threshold))));
      }
      this.judge();
    } catch (e) {
      if (turn === this.turn) this.say(`The networks cannot be recorded: ${messageOf(e)}`, 'error');
    }
  }

  judge() {
    if (!this.timeouts.length) return;
    try {
      const scores = this.play(readRule(this.text)), own = total(scores), best = rivalOf(own, this.timeouts);
      const rival = this.timeouts[best], rivals = this.play(timeout(limits[best]));
      this.at('scores').replaceChildren(
        ...networks.map((network, i) => result(network, this.recorded[i], { you: scores[i], timeout: rivals[i] })),
        legend(), tradeOff(this.timeouts, this.phis, own), make('p', 'small', aboutPhi));
      const both = `${counted(own.mistakes, 'mistake')}, and ${own.time.toFixed(1)} s to find a death. ` +
        `The best timeout that is as quick is ${setting(limits[best])}, with ${counted(rival.mistakes, 'mistake')}.`;
      if (own.missed) this.say(`Not yet: ${counted(own.missed, 'death')} not found within ${inTime} s.`, '');
      else if (own.mistakes > usable) {
        this.say(`Not yet: ${both} Nobody could use a rule with more than ${usable}.`, '');
      } else if (own.mistakes < rival.mistakes) this.say(`✓ You win: ${both}`, 'won');
      else this.say(`Not yet: ${both}`, '');
    } catch (e) {
      this.say(`${messageOf(e)}.`, 'error');
    }
  }

  /** @param {string} text @param {string} is */
  say(text, is) {
    setText(this.at('rule-said'), text);
    setAttribute(this.at('rule-said'), 'data-is', is);
  }
}

/** @param {Total} t */
const said = ({ mistakes, missed, time }) =>
  `${counted(mistakes, 'mistake')}, ${missed ? 'too late' : `${time.toFixed(1)}\u00a0s`}`;

function legend() {
  const list = make('ul', 'legend');
  list.append(
    legendEntry('beat', 'heartbeat'), legendEntry('down', 'dead'), legendEntry('mistake'),
    legendEntry('failed', 'death found'));
  return list;
}

/**
 * result shows the heartbeats on a network, and below them a lane for each rule.
 * @param {{name: string, about: string}} network
 * @param {Silence[]} recorded
 * @param {Record<string, Score>} scores by the names of the rules
 */
function result({ name, about }, recorded, scores) {
  const root = make('div', 'score'), title = make('p');
  const start = recorded[0].from, length = recorded[recorded.length - 1].to - start;
  title.append(make('b', '', `${name}: `), about);
  root.append(title);
  /** @type {(svg: Element, kind: string, spans: import('./score.js').Span[]) => void} */
  const bars = (svg, kind, spans) => spans.forEach(({ from, to }) =>
    drawn(svg, 'rect', { class: kind, x: from, width: Math.max(length / 200, to - from), height: 1 }));
  /** @type {(label: string, outcome: string) => Element} */
  const lane = (label, outcome) => {
    const svg = drawn(null, 'svg', { viewBox: `${start} 0 ${length} 1`, preserveAspectRatio: 'none' });
    bars(svg, 'dead', recorded.flatMap(({ died, to }) => died === undefined ? [] : [{ from: died, to }]));
    root.append(make('span', '', label), svg, make('span', '', outcome));
    return svg;
  };
  drawn(lane('', ''), 'path', { class: 'arrivals', d: recorded.map((s) => `M${s.from},0v1`).join('') });
  for (const [label, own] of Object.entries(scores)) {
    const svg = lane(label, said(total([own])));
    bars(svg, 'mistake', own.mistakes);
    bars(svg, 'found', own.found);
  }
  return root;
}

/**
 * tradeOff shows mistakes over time, for all networks together.
 * @param {Total[]} timeouts
 * @param {Total[]} phis
 * @param {Total} own
 */
function tradeOff(timeouts, phis, own) {
  const root = make('figure', 'chart trade'), caption = make('figcaption', '', 'Mistakes on all four');
  caption.append(make('span', 'key line0', 'all timeouts'), make('span', 'key line2', 'phi'));
  root.append(caption);
  const svg = legible(drawn(root, 'svg', { viewBox: '0 0 480 200', role: 'img', 'aria-label': 'Mistakes by time' }));
  const x = (/** @type {number} */ time) => 36 + 430 * Math.min(1, time / inTime);
  const y = (/** @type {number} */ mistakes) => 152 - 140 * Math.min(1, mistakes / mostMistakes);
  const spots = (/** @type {Total[]} */ all) => all.map((t) => [x(t.time), y(t.mistakes)]);
  const within = (/** @type {Total} */ t) => t.mistakes <= mostMistakes && t.time <= inTime;
  const steps = (/** @type {Total[]} */ all) => spots(all).map(([left, top]) => `H${left}V${top}`).join('');
  const shown = timeouts.filter(within), border = steps(shown.filter((t) => t.mistakes <= usable));
  drawn(svg, 'path', { class: 'winning', d: `M${x(0)},${y(0)}V${y(usable)}${border}V${y(0)}z` });
  drawn(svg, 'text', { x: x(1.5), y: y(9) }, 'rules win here');
  drawn(svg, 'path', { class: 'grid', d: `M${x(0)},${y(mostMistakes)}V${y(0)}H${x(inTime)}` });
  for (let time = 0; time <= inTime; time += 2) drawn(svg, 'text', { x: x(time), y: 167 }, String(time));
  for (let n = 0; n <= mostMistakes; n += 20) drawn(svg, 'text', { x: 16, y: y(n) }, String(n));
  drawn(svg, 'text', { x: x(inTime / 2), y: 188 }, 'mean time to find a death, s');
  drawn(svg, 'path', { class: 'line line0', d: `M${x(shown[0].time)},${y(mostMistakes)}${steps(shown)}` });
  drawn(svg, 'path', { class: 'line line2', d: `M${spots(phis.filter(within)).join('L')}` });
  const [[cx, cy]] = spots([own]);
  if (within(own)) {
    drawn(svg, 'circle', { class: 'yours', cx, cy, r: 5 });
    drawn(svg, 'text', { class: 'value', x: Math.max(60, cx - 26), y: Math.max(24, cy - 8) }, 'you');
    return root;
  }
  const above = own.mistakes > mostMistakes, right = cx > x(inTime / 2);
  drawn(svg, 'path', { class: 'yours', d: `M${cx},${cy}${above ? 'h7l-7,-12l-7,12' : 'v7l12,-7l-12,-7'}z` });
  drawn(svg, 'text', { class: `value ${right ? 'before' : 'after'}`, x: cx + (right ? -12 : 12), y: cy - 8 },
    `you, off the chart: ${above ? counted(own.mistakes, 'mistake') : 'too late'}`);
  return root;
}
