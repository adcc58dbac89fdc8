import { make, setAttribute, setHidden, setText } from './dom.js';
import { lenses } from './lenses.js';
import { Picture } from './picture.js';
import { setProse } from './prose.js';
import { tenths } from './words.js';

const motion = matchMedia('(prefers-reduced-motion: reduce)');
const longestStretch = 8; // s of the viewer's time from one cue to the next
const fastest = 5;        // above this speed messages only flicker
const readingTime = (text) => 1.5 + text.length / 20;
const since = {
  kill: 'the death', pause: 'the freeze', partition: 'the cut', restart: 'the restart', resume: 'waking up',
  heal: 'the repair',
};

// Theatre plays an episode. It stops at each cue for as long as reading it takes.
export class Theatre {
  // at returns a part of the course's page. ended is called when the episode has played to its end.
  constructor(at, { pick, ended }) {
    this.at = at;
    this.ended = ended;
    this.picture = new Picture(at('picture'), pick);
    this.picked = null; // names of the predicted nodes, while they can be picked
    at('toggle').onclick = () => this.toggle();
    at('cue-before').onclick = () => this.step(-1);
    at('cue-after').onclick = () => this.step(1);
    at('time').oninput = (e) => this.seek(this.episode.from + e.target.value / 100 * this.length);
  }

  get length() { return this.episode.to - this.episode.from; }

  // wait shows a text in place of an episode.
  wait(text) {
    this.episode = null;
    this.playing = false;
    setText(this.at('waiting'), text);
  }

  load(episode) {
    this.lens = lenses[episode.lens];
    if (!this.lens) throw new Error(`show “${episode.lens}”: want one of ${Object.keys(lenses).join(', ')}`);
    this.wait('');
    this.episode = episode;
    this.at('signs').replaceChildren(...this.lens.legend(episode).map(([sign, meaning]) => {
      const li = make('li');
      li.append(make('i', `sign ${sign}`), meaning);
      return li;
    }));
    this.at('marks').replaceChildren(...episode.cues.map(({ t }) => {
      const mark = make('i');
      mark.style.left = `${100 * (t - episode.from) / this.length}%`;
      return mark;
    }));
    this.seek(episode.from);
  }

  seek(t) {
    this.t = t;
    this.playing = false;
    this.rest = 0; // s for which the run still stands at a cue
    this.draw();
  }

  toggle() {
    if (!this.episode) return;
    const { from, to, cues } = this.episode;
    if (this.t >= to) this.seek(from);
    if (this.t === from && cues[0]?.t === from) this.rest = readingTime(cues[0].text);
    this.playing = !this.playing;
    this.draw();
  }

  // step goes to the next or the previous cue, and stays there.
  step(by) {
    if (!this.episode) return;
    const { from, to, cues } = this.episode;
    const cue = by > 0 ? cues.find((c) => c.t > this.t) : cues.findLast((c) => c.t < this.t);
    this.seek(cue?.t ?? (by > 0 ? to : from));
    if (!cue && by > 0) this.ended();
  }

  // pass lets seconds of the viewer's time pass.
  pass(elapsed) {
    if (!this.playing) return;
    this.rest -= elapsed;
    if (this.rest > 0) return;
    const { from, to, cues, run } = this.episode;
    if (this.t >= to) { this.step(1); return; }
    const next = cues.find((c) => c.t > this.t), goal = next?.t ?? to;
    const stretch = (goal - (this.cue?.t ?? from)) / (cues.length ? 1 : 3);
    const rate = Math.max(run.protocol === 'swim' ? 0.6 : 1.5, Math.min(fastest, stretch / longestStretch));
    this.t = Math.min(goal, this.t + elapsed * rate);
    if (this.t === next?.t) this.rest = readingTime(next.text);
    this.draw();
  }

  get cue() { return this.episode.cues.findLast((c) => c.t <= this.t); }

  clock() {
    const { episode, t } = this;
    if (this.lens.rounds) return [t > episode.from && episode.round(t) > 0 ? `Round ${episode.round(t)}` : '', ''];
    // The clock of a death runs on when a cut ends.
    const act = episode.acts.findLast((a) => a.t <= t && (a.what !== 'heal' || episode.fault?.what !== 'kill'));
    const passed = (t === this.cue?.t ? this.cue.exact : t) - (act?.t ?? episode.from);
    return [`${tenths(passed)} s`, act ? `after ${since[act.what]}` : 'all nodes run'];
  }

  draw() {
    if (!this.episode) return;
    const { episode, t, at, cue, lens, picked } = this;
    const scene = { episode, t, state: episode.history.at(t) }, now = cue && t - cue.t < 0.5;
    this.picture.draw(scene, lens, { pointed: now ? cue.node : -1, picked, still: motion.matches });
    const [clock, of] = this.clock();
    setText(at('clock'), clock);
    setText(at('since'), of);
    setText(at('status'), lens.status(scene));
    setProse(at('cue'), cue?.text ?? '');
    setAttribute(at('cue'), 'data-now', now ? '' : null);
    setHidden(at('cue'), episode.cues.length === 0);
    setText(at('toggle'), this.playing ? 'Pause' : t >= episode.to ? 'Again' : 'Play');
    at('time').value = 100 * (t - episode.from) / this.length;
    setAttribute(at('time'), 'aria-valuetext', `${clock} ${of}`);
  }
}
