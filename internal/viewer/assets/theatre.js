import { make, setAttribute, setHidden, setText } from './dom.js';
import { advance } from './flights.js';
import { lenses } from './lenses.js';
import { Picture } from './picture.js';
import { setProse } from './prose.js';
import { legendEntry } from './signs.js';
import { Dead, Paused } from './state.js';
import { tenths } from './words.js';

const motion = matchMedia('(prefers-reduced-motion: reduce)');
const longestStretch = 8; // s of the viewer's time from one cue to the next
const fastest = 8;        // above this speed timers only flicker
const readingTime = ({ text, rest }) => rest ?? 1.5 + text.length / 20;
const beatTravel = 0.5;   // s for which a heartbeat is shown on its way to the monitor
const fates = { [Dead]: 'dead', [Paused]: 'frozen' };
const since = {
  kill: 'the death', pause: 'the freeze', partition: 'the cut', restart: 'the restart', resume: 'waking up',
  heal: 'the repair', cut: 'the cut',
};

// signOf returns the name of a message's sign, and of its call's outcome once it has arrived.
function signOf(episode, call, arrived) {
  if (arrived && call.lost) return call.lost;
  if (!episode.pings) return 'message';
  const turn = episode.turn(call);
  return turn ? (turn.suspect ? 'suspicion' : 'refutation') : call.m;
}

// Theatre plays an episode. It stops at each cue for as long as reading it takes.
export class Theatre {
  // at returns a part of the course's page. ended is called when the episode has played to its end.
  constructor(at, { pick, ended }) {
    this.at = at;
    this.ended = ended;
    this.picture = new Picture(at('picture'), pick);
    new ResizeObserver(() => requestAnimationFrame(() => this.draw())).observe(at('picture'));
    this.holds = false; // the run stops at the next cue, and waits for the presenter
    this.picked = null; // names of the predicted nodes, while they can be picked
    this.tool = null;   // the script's word for a click on a node, while the student plays with the cluster
    this.brief = false; // the legend below the picture has only the signs that are in it now
    this.leadsOn = false; // the next step follows the last cue
    at('toggle').onclick = () => this.toggle();
    at('cue-before').onclick = () => this.back();
    at('cue-after').onclick = () => this.forth();
    at('time').oninput = (e) => this.seek(this.episode.from + e.target.value / 100 * this.length);
  }

  get length() { return this.episode.to - this.episode.from; }

  // wait shows a text in place of an episode.
  wait(text) {
    this.episode = null;
    this.playing = false;
    setText(this.at('waiting'), text);
  }

  // load shows an episode at a time.
  load(episode, t = episode.from) {
    const lens = this.lens = lenses[episode.lens];
    if (!lens) throw new Error(`show “${episode.lens}”: want one of ${Object.keys(lenses).join(', ')}`);
    this.wait('');
    this.episode = episode;
    this.calls = episode.calls.filter((c) => c.t <= episode.to && lens.call({ episode }, c));
    const aside = lens.aside?.(episode);
    this.aside = aside ? aside(this.at('aside')) : null;
    setHidden(this.at('aside'), !aside);
    const legend = Object.entries(this.legend());
    for (const part of ['signs', 'key']) {
      this.at(part).replaceChildren(...legend.map(([name, meaning]) => legendEntry(name, meaning || undefined)));
    }
    this.at('marks').replaceChildren(...episode.cues.map(({ t }) => {
      const mark = make('i');
      mark.style.left = `${100 * (t - episode.from) / this.length}%`;
      return mark;
    }));
    this.seek(t);
  }

  // legend returns the signs that the episode shows, with their meanings.
  legend() {
    const { episode, lens } = this, acted = (...acts) => episode.acts.some((e) => acts.includes(e.what));
    const names = [
      ...this.calls.flatMap((c) => [signOf(episode, c, false), signOf(episode, c, true)]).sort(),
      episode.monitored && !lens.nodesOnly && 'beat', acted('partition', 'cut') && 'cut',
      acted('kill', 'pause') && 'down', episode.verdicts(true).length && 'failed',
      episode.cues.some((c) => c.nodes.length) && 'pointed',
    ];
    return { ...Object.fromEntries(names.filter(Boolean).map((name) => [name, ''])), ...lens.legend(episode) };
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
    if (this.t === from && cues[0]?.t === from) this.rest = readingTime(cues[0]);
    this.playing = !this.playing;
    this.holds = false;
    this.draw();
  }

  // back goes to the previous cue, and stays there. It returns false if the run is at its start.
  back() {
    if (!this.episode || this.t <= this.episode.from) return false;
    this.seek(this.episode.cues.findLast((c) => c.t < this.t)?.t ?? this.episode.from);
    return true;
  }

  // forth plays to the next cue, and stays there. If the run is already on its way there, it jumps. After the last
  // cue the episode has ended.
  forth() {
    if (!this.episode) return;
    const next = this.episode.cues.find((c) => c.t > this.t);
    if (!next) this.ended();
    else if (this.playing && this.holds) this.seek(next.t);
    else Object.assign(this, { playing: true, holds: true, rest: 0 }).draw();
  }

  // pace returns how fast the stretch up to a time is played. Messages fly faster if there are many in turn.
  pace(goal) {
    const { from, cues, pings } = this.episode, since = this.cue?.t ?? from, parts = cues.length ? 1 : 3;
    const waves = new Set(this.calls.filter((c) => c.t >= since && c.t < goal).map((c) => c.arrives.toFixed(3)));
    return this.lens.pace?.(this.episode) ?? {
      rate: Math.max(pings ? 1.2 : 2, Math.min(fastest, (goal - since) / parts / longestStretch)),
      flying: Math.max(0.15, Math.min(0.8, parts * longestStretch / 2 / waves.size)),
    };
  }

  // pass lets seconds of the viewer's time pass.
  pass(elapsed) {
    if (!this.playing) return;
    this.rest -= elapsed;
    if (this.rest > 0) return;
    const { to, cues } = this.episode;
    if (this.t >= to) {
      this.seek(to);
      this.ended();
      return;
    }
    const next = cues.find((c) => c.t > this.t), goal = next?.t ?? to;
    this.t = Math.min(goal, advance(this.calls, this.t, elapsed, this.pace(goal)));
    if (this.t === next?.t && this.holds) this.playing = false;
    else if (this.t === next?.t) this.rest = readingTime(next);
    this.draw();
  }

  get cue() { return this.episode.cues.findLast((c) => c.t <= this.t); }

  clock() {
    const { episode, t } = this;
    if (this.lens.rounds && !episode.own) {
      return [t > episode.from && episode.round(t) > 0 ? `Round ${episode.round(t)}` : '', ''];
    }
    // The clock of a death runs on when a cut ends.
    const act = episode.acts.findLast((a) => a.t <= t && (a.what !== 'heal' || episode.fault?.what !== 'kill'));
    const passed = (t === this.cue?.t ? this.cue.exact : t) - (act?.t ?? episode.from);
    return [`${tenths(passed)} s`, act ? `after ${since[act.what]}` : 'all nodes run'];
  }

  // look returns what the lens shows of a node, with its fate and its verdict.
  look(scene, i) {
    const { note, ...look } = this.lens.node(scene, i), fate = fates[scene.state.fate[i]];
    const failed = scene.episode.failed(scene.state, i);
    return {
      ...look, fate, is: failed ? 'failed' : look.is, tag: fate ? null : look.tag,
      notes: fate ? [fate] : [failed && 'alive!', note],
    };
  }

  // flying returns the calls that are on their way, or whose trace still fades.
  flying() {
    const { episode, t } = this, fades = episode.pings ? 0.45 : 1.5;
    return this.calls.filter((c) => t > episode.from && c.leaves <= t && t < c.arrives + fades).map((c) => {
      const share = motion.matches ? 1 : Math.min(1, (t - c.leaves) / (c.arrives - c.leaves));
      const opacity = Math.min(1, 2 - 2 * (t - c.arrives) / fades);
      return { ...c, share, opacity, sign: signOf(episode, c, share === 1) };
    });
  }

  // monitor returns what the picture shows of the monitor. Each heartbeat travels in the time before it arrives.
  monitor({ episode, state, t }) {
    if (!episode.monitored || this.lens.nodesOnly) return null;
    const beats = t > episode.from && !motion.matches ? episode.beats : [];
    return {
      heard: state.order.filter((i) => t - state.beatAt[i] < 1.1 * episode.run.heartbeat),
      beats: beats.filter((e) => e.t > t && e.t < t + beatTravel)
        .map((e) => ({ key: e, node: e.node, share: 1 - (e.t - t) / beatTravel })),
    };
  }

  draw() {
    if (!this.episode) return;
    const { episode, t, at, cue, lens, picked, tool } = this;
    const scene = { episode, t, state: episode.history.at(t) }, now = cue && t - cue.t < 0.5;
    const pointed = now && t > episode.from ? cue.nodes : [];
    this.picture.draw(scene.state, {
      look: (i) => this.look(scene, i), calls: this.flying(), monitor: this.monitor(scene),
      mesh: lens.mesh && t <= episode.from, pointed, picked, tool,
    });
    for (const entry of at('signs').children) {
      setHidden(entry, this.brief && !this.picture.shows(entry.querySelector('path').dataset.sign));
    }
    this.aside?.(scene, lens.observer(scene));
    const [clock, of] = this.clock();
    setText(at('clock'), clock);
    setText(at('since'), of);
    setText(at('status'), lens.status(scene));
    setProse(at('cue'), cue?.text ?? '');
    setAttribute(at('cue'), 'data-now', now ? '' : null);
    setHidden(at('cue'), episode.cues.length === 0);
    setText(at('toggle'), this.playing ? 'Pause' : t >= episode.to ? 'Again' : 'Play');
    setAttribute(at('cue-before'), 'aria-disabled', t > episode.from ? null : 'true');
    setAttribute(at('cue-after'), 'aria-disabled', this.leadsOn || episode.cues.at(-1)?.t > t ? null : 'true');
    at('time').value = 100 * (t - episode.from) / this.length;
    setAttribute(at('time'), 'aria-valuetext', `${clock} ${of}`);
  }
}
