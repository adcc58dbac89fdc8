import { History } from './history.js';

const faults = ['kill', 'pause', 'partition'];
const repairs = ['restart', 'resume', 'heal'];
const before = 4; // s that are shown before the first fault
const after = 1;  // s that are shown after the last cue

// Episode is the part of a finished run that a lesson shows. It begins at the script's calm,
// or shortly before the first fault.
export class Episode {
  // If guided is false, the run is a variant for which the texts of the lesson's cues need not hold.
  constructor(lesson, script, events, guided) {
    this.history = new History();
    this.history.append(events);
    const { head, finish } = this.history;
    const [lens, subject] = lesson.show.split(' ');
    this.lens = lens;
    this.run = head.run;
    this.timers = this.run.protocol !== 'swim' && !script.includes('detector=phi');
    this.subject = head.nodes.findIndex((n) => n.name === subject); // -1: none
    const acts = events.filter((e) => e.k === 'act');
    this.acts = acts.filter((e) => [...faults, ...repairs].includes(e.what));
    this.fault = acts.find((e) => faults.includes(e.what) && e.nodes);
    this.repair = acts.find((e) => repairs.includes(e.what));
    const first = acts.find((e) => faults.includes(e.what) || e.text === 'a calm begins');
    if (!first) throw new Error('the script has neither a fault nor a calm');
    this.from = first.what === 'mark' ? first.t : first.t - before;
    this.events = events.filter((e) => e.t >= this.from);
    this.news = this.events.filter((e) => e.k === 'heard' && e.node !== this.subject && e.of.includes(this.subject));
    this.knows = this.spread();
    this.calls = this.findCalls();
    const cues = lesson.cues.flatMap((cue) => this.place(cue)).sort((a, b) => a.t - b.t);
    this.cues = guided ? cues : [];
    this.to = cues.length === lesson.cues.length ? Math.min(finish, cues.at(-1).t + after) : finish;
  }

  // place returns a list with the cue at its time and node. It is empty if the moment never comes.
  place({ moment, text }) {
    if (!moments[moment]) throw new Error(`cue “${moment}”: want one of ${Object.keys(moments).join(', ')}`);
    const e = moments[moment](this);
    if (!e) return [];
    const node = e.node ?? e.by ?? e.from ?? (e.nodes?.length === 1 ? e.nodes[0] : -1);
    // The cue comes a little late, so that the events of the same instant have happened.
    const t = moment === 'start' ? e.t : Math.min(this.history.finish, e.t + 0.02);
    return [{ moment, t, exact: e.t, node, text: text.replaceAll('{node}', this.history.head.name(node)) }];
  }

  // beat returns the subject's heartbeat in an event of the kind heard.
  beat(e) { return e.beat[e.of.indexOf(this.subject)]; }

  // renews reports whether such an event counts as a sign of the subject's life.
  renews(e) { return !e.renewed || e.renewed[e.of.indexOf(this.subject)] === 1; }

  // spread returns for each node when it learns the heartbeat that the subject sends next.
  spread() {
    const knows = new Map([[this.subject, -Infinity]]);
    const first = this.news.find((e) => e.via === this.subject);
    for (const e of this.news) {
      if (first && !knows.has(e.node) && this.beat(e) >= this.beat(first)) knows.set(e.node, e.t);
    }
    return knows;
  }

  // findCalls returns the calls between nodes. Each says whether it failed, and whether it brought
  // news of the subject.
  findCalls() {
    const ends = new Map(this.events.filter((e) => e.k === 'end').map((e) => [e.id, e.how]));
    return this.events.filter((e) => e.k === 'send').map((e) => {
      const cut = this.history.at(e.t).apart(e.from, e.to);
      const brought = (h) => h.via === e.from && h.node === e.to && Math.abs(h.t - e.t) < 0.1 && this.renews(h);
      return { ...e, cut, lost: cut || (ends.get(e.id) ?? 'ok') !== 'ok', news: this.news.some(brought) };
    });
  }

  // travel returns for how many seconds a message is shown on its way. In truth it takes a millisecond.
  get travel() { return 0.4 * (this.run.protocol === 'swim' ? this.run.heartbeat : this.run.gossip); }

  // round returns the number of gossip rounds whose messages have set out by time t.
  round(t) { return Math.floor((t + this.travel - this.calls[0].t) / this.run.gossip) + 1; }

  // cells returns the events since an act by which the monitor learns that a suspicion begins or ends.
  // They are about the subject, if there is one.
  cells(suspect, act = { t: this.from }) {
    return this.events.filter((e) => e.k === 'cell' && e.suspect === suspect && e.t >= act.t &&
      (this.subject < 0 || e.of === this.subject));
  }

  verdicts(failed) { return this.events.filter((e) => e.k === 'verdict' && e.failed === failed); }
}

// moments has a function for each moment that a cue can name. It returns the event, if there is one.
const moments = {
  start: (p) => ({ t: p.from }),
  end: (p) => ({ t: p.history.finish }),
  ...Object.fromEntries([...faults, ...repairs].map((what) => [what, (p) => p.acts.find((e) => e.what === what)])),
  ...Object.fromEntries([1, 2, 3].map((n) => [`round ${n}`, (p) => ({ t: p.calls[0].t + (n - 1) * p.run.gossip })])),
  'all know': (p) => p.knows.size === p.history.head.n && { t: Math.max(...p.knows.values()) },
  'failed call': (p) => p.calls.find((c) => c.lost && c.t >= (p.fault?.t ?? p.from)),
  'ask others': (p) => p.calls.find((c) => c.m === 'ping-req'),
  'false suspicion': (p) => p.cells(true).find((e) => e.t < (p.fault?.t ?? Infinity)),
  'suspicion ends': (p) => p.cells(false, p.cells(true)[0])[0],
  'long silence': (p) => p.news.map(({ t, node }) => ({ t: t - 0.5, node }))
    .find(({ t, node }) => t > p.from && t - p.history.at(t).heardAt(node, p.subject) > p.run.fail),
  'last news': (p) => p.news.findLast((e) => p.renews(e)),
  'first suspicion': (p) => { // the first that late news does not lift again
    const lifted = p.cells(false, p.fault).filter((l) => l.t < (p.repair?.t ?? Infinity));
    const e = p.cells(true, p.fault).find((s) => !lifted.some((l) => l.by === s.by && l.of === s.of && l.t > s.t));
    return e && { t: e.t, node: p.subject < 0 ? e.of : e.by };
  },
  'last observer': (p) => {
    const e = p.cells(true, p.fault).at(-1);
    return e && { t: e.t - 1.5, node: e.by };
  },
  'all suspect': (p) => p.cells(true, p.fault).at(-1),
  verdict: (p) => p.verdicts(true)[0],
  'last verdict': (p) => p.verdicts(true).at(-1),
  deaf: (p) => p.events.find((e) => e.k === 'deaf'),
  'alive again': (p) => p.verdicts(false).at(-1),
  'all cleared': (p) => {
    const torn = p.history.at(p.repair.t), ends = p.cells(false, p.repair).filter((e) => torn.suspects(e.by, e.of));
    return ends.findLast((e) => e === ends.find(({ by, of }) => by === e.by && of === e.of));
  },
};
