import { flights } from './flights.js';
import { History } from './history.js';

const faults = ['kill', 'pause', 'partition', 'cut'];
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
    const [lens, ...names] = lesson.show.split(' ');
    this.lens = lens;
    this.run = head.run;
    this.monitored = events.some((e) => e.k === 'start' && e.who === 'monitor');
    this.pings = events.some((e) => e.m === 'ping');
    this.learns = script.includes('detector=phi');
    this.own = Boolean(this.run.rules?.own); // the detector has no gossip rounds, and its timers are not reported
    this.timers = !this.own && !this.learns;
    // The subject is the watched node, and the observer is the one whose knowledge is shown. -1: none
    this.subject = head.nodes.findIndex((n) => n.name === names[0]);
    this.observer = head.nodes.findIndex((n) => n.name === names[1]);
    const acts = events.filter((e) => e.k === 'act');
    this.acts = acts.filter((e) => [...faults, ...repairs].includes(e.what));
    const struck = acts.filter((e) => faults.includes(e.what) && e.nodes);
    this.fault = struck.findLast((e) => e.nodes.includes(this.subject)) ?? struck[0];
    this.repair = acts.find((e) => repairs.includes(e.what) && e.t >= (this.fault?.t ?? 0));
    const first = acts.find((e) => faults.includes(e.what) || e.text === 'a calm begins');
    if (!first) throw new Error('the script has neither a fault nor a calm');
    this.from = first.what === 'mark' ? first.t : first.t - before;
    this.events = events.filter((e) => e.t >= this.from);
    this.news = this.events.filter((e) => e.k === 'heard' && e.node !== this.subject && e.of.includes(this.subject));
    this.knows = this.spread();
    this.calls = flights(this.events, this.history);
    this.beats = events.filter((e) => e.k === 'beat');
    const cues = lesson.cues.flatMap((cue) => this.place(cue)).sort((a, b) => a.t - b.t);
    this.cues = guided ? cues : [];
    this.to = cues.length && cues.length === lesson.cues.length ? Math.min(finish, cues.at(-1).t + after) : finish;
  }

  // place returns a list with the cue at its time. It is empty if the moment never comes. The cue is about the node
  // that stands for {node} in its text, or else about all nodes that the text names.
  place({ moment, text }) {
    if (!moments[moment]) throw new Error(`cue “${moment}”: want one of ${Object.keys(moments).join(', ')}`);
    const e = moments[moment](this);
    if (!e) return [];
    const { head } = this.history, node = e.node ?? e.by ?? e.from, named = text.match(/\bnode\d+/g) ?? [];
    const nodes = text.includes('{node}') ? [node] : head.order.filter((i) => named.includes(head.name(i)));
    // The cue comes a little late, so that the events of the same instant have happened.
    const t = moment === 'start' ? e.t : Math.min(this.history.finish, e.t + 0.02);
    return [{ moment, t, exact: e.t, nodes, text: text.replaceAll('{node}', head.name(node)) }];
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

  // brings reports whether a call brings news of the subject.
  brings({ heard }) {
    return Boolean(heard) && heard.node !== this.subject && heard.of.includes(this.subject) && this.renews(heard);
  }

  // turn returns the event by which a call changes its receiver's opinion of the subject, if it does.
  turn(call) { return call.turned.find((e) => e.of === this.subject); }

  // arrivals returns when an observer has had news of the subject, since the start of the cluster.
  arrivals(observer) {
    return this.history.events
      .filter((e) => e.k === 'heard' && e.node === observer && this.brings({ heard: e })).map((e) => e.t);
  }

  // round returns the number of gossip rounds whose messages have set out by time t.
  round(t) { return Math.floor((t - this.calls[0].t + 0.01) / this.run.gossip) + 1; }

  // cells returns the events since an act by which the monitor learns that a suspicion begins or ends.
  // They are about the subject, if there is one. Without a monitor they are the nodes' own opinions.
  cells(suspect, act = { t: this.from }) {
    return this.events.filter((e) => e.k === (this.monitored ? 'cell' : 'opinion') && e.suspect === suspect &&
      e.t >= act.t && (this.subject < 0 || e.of === this.subject)).map((e) => ({ ...e, by: e.by ?? e.node }));
  }

  verdicts(failed) {
    return this.events.filter((e) => e.k === (this.monitored ? 'verdict' : 'decision') && e.failed === failed);
  }

  // failed reports whether the monitor has declared a node failed. Without a monitor, any node's verdict counts.
  failed(state, of) { return this.monitored ? state.failed[of] : state.order.some((by) => state.declares(by, of)); }
}

// moments has a function for each moment that a cue can name. It returns the event, if there is one.
const moments = {
  start: (p) => ({ t: p.from }),
  end: (p) => ({ t: p.history.finish }),
  ...Object.fromEntries([...faults, ...repairs].map((what) => [what, (p) => p.acts.find((e) => e.what === what)])),
  ...Object.fromEntries([1, 2, 3].map((n) => [`round ${n}`, (p) => ({ t: p.calls[0].t + (n - 1) * p.run.gossip })])),
  'all know': (p) => p.knows.size === p.history.head.n && { t: Math.max(...p.knows.values()) },
  'failed call': (p) => p.calls.find((c) => c.lost && c.t >= (p.fault?.t ?? p.from)),
  ...Object.fromEntries(['refused', 'unanswered', 'waits'].map((how) =>
    [`call ${how}`, (p) => p.calls.find((c) => c.lost === how)])),
  'ask others': (p) => {
    const c = p.calls.find((c) => c.m === 'ping-req');
    return c && { t: c.t - 0.1, node: c.from };
  },
  rescue: (p) => {
    const asked = p.calls.find((c) => c.m === 'ping-req');
    const c = asked && p.calls.find((c) => c.m === 'ping-ack' && c.to === asked.from && c.t > asked.t);
    return c && { t: c.t, node: c.from };
  },
  'suspicion travels': (p) => p.calls.find((c) => p.turn(c)?.suspect),
  refutation: (p) => p.calls.find((c) => p.turn(c)?.suspect === false),
  'own verdict': (p) => p.events.find((e) => e.k === 'decision' && e.failed),
  'false suspicion': (p) => p.cells(true).find((e) => e.t < (p.fault?.t ?? Infinity)),
  outvoted: (p) => { // the most votes against the running subject, while the monitor hears nothing from it
    const votes = (e) => p.history.at(e.t).count[p.subject];
    const unheard = p.cells(true).filter((e) => e.t < p.fault.t && p.history.at(e.t).silent(p.subject));
    return unheard.sort((a, b) => votes(b) - votes(a))[0];
  },
  'suspicion ends': (p) => p.cells(false, p.cells(true)[0])[0],
  'long silence': (p) => p.arrivals(p.observer).map((t) => ({ t: t - 0.5, node: p.observer }))
    .find(({ t, node }) => t > p.from && t - p.history.at(t).heardAt(node, p.subject) > p.run.fail),
  threshold: (p) => p.cells(true, p.fault).findLast((e) => e.by === p.observer),
  'last news': (p) => p.news.findLast((e) => p.renews(e)),
  'first suspicion': (p) => { // the first that late news does not lift again
    const lifted = p.cells(false, p.fault).filter((l) => l.t < (p.repair?.t ?? Infinity));
    return p.cells(true, p.fault).find((s) => !lifted.some((l) => l.by === s.by && l.of === s.of && l.t > s.t));
  },
  'last observer': (p) => {
    const e = p.cells(true, p.fault).at(-1);
    return e && { t: e.t - 1.5, node: e.by };
  },
  'all suspect': (p) => p.cells(true, p.fault).at(-1),
  verdict: (p) => p.verdicts(true)[0],
  'last verdict': (p) => p.verdicts(true).at(-1),
  'before repair': (p) => ({ t: p.repair.t - 0.5 }),
  deaf: (p) => p.events.find((e) => e.k === 'deaf'),
  'alive again': (p) => p.verdicts(false).at(-1),
  'all cleared': (p) => {
    const torn = p.history.at(p.repair.t), ends = p.events.filter((e) => e.k === 'opinion' && !e.suspect &&
      e.t >= p.repair.t && torn.ownOpinion(e.node, e.of) && p.fault.nodes.some((i) => i === e.node || i === e.of));
    return ends.findLast((e) => e === ends.find(({ node, of }) => node === e.node && of === e.of));
  },
};
