// A lens chooses the one thing that a lesson's picture shows. Its functions take a scene, which is
// {episode, state, t}:
//
//   node(scene, i)    returns {is, arc, share, tag, note}: the node's look, the filled share of its ring, the share
//                     of the observers that suspect it, its own suspicion, and a remark
//   call(scene, call) reports whether a call is drawn
//   status(scene)     returns a line that sums the picture up
//   legend(episode)   returns the meanings of the signs that the lens gives to nodes; '' is the usual one
//   aside             makes what stands beside the ring; observer(scene) says whose knowledge it shows
import { accrual, ballot, table } from './asides.js';
import { suspecting } from './signs.js';
import { Up } from './state.js';
import { saying } from './verdict.js';

// share returns the share of the running observers that suspect a node.
function share(state, of) {
  const observers = state.order.filter((by) => by !== of && state.fate[by] === Up);
  return observers.filter((by) => state.ownOpinion(by, of)).length / Math.max(1, observers.length);
}

// opinion returns the look of an observer's opinion of a node, with the time left until it suspects it. Under a
// monitor, the own verdict of a node is only its vote. SWIM's nodes tell a verdict from a suspicion.
function opinion({ episode, state, t }, by, of) {
  if (by === of) return { is: 'subject', share: share(state, of) };
  if (state.declares(by, of) && (episode.pings || !episode.monitored)) {
    return { tag: { kind: 'declares', text: `“${of + 1} failed”` } };
  }
  if (state.ownOpinion(by, of)) return { tag: suspecting([of + 1]) };
  if (state.heardAt(by, of) === null) return {};
  const silence = Math.max(0, t - state.heardAt(by, of));
  if (episode.timers) return { arc: Math.max(0, 1 - silence / episode.run.fail) };
  return episode.own ? {} : { note: `${Math.floor(silence)} s` };
}

// suspicions returns the look of a node with its observers' suspicions and with its own.
function suspicions({ state }, by) {
  const all = state.nodes.flatMap((_, i) => state.ownOpinion(by, i) ? [i + 1] : []);
  return { share: share(state, by), tag: all.length ? suspecting(all) : null };
}

const declared = ({ episode, state }) => episode.monitored ? `Monitor: “${saying(state)}”` : 'No monitor';

const subjectOf = (episode) => episode.history.head.name(episode.subject);

// probes reports whether a call of SWIM asks about the subject, or changes an opinion of it.
function probes(episode, c) {
  const helps = episode.calls.some((r) => r.m === 'ping-req' && c.t >= r.t && c.t < r.t + 0.02);
  return helps || c.m === 'ping-nack' || episode.turn(c) || (c.m === 'ping' ? c.to : c.from) === episode.subject ||
    c.cut;
}

const silence = {
  node: (scene, i) => opinion(scene, i, scene.episode.subject),
  call: ({ episode }, c) => episode.pings ? probes(episode, c) : episode.own || episode.brings(c) ||
    c.lost && (c.to === episode.subject || c.from === episode.subject || !episode.fault),
  status(scene) {
    const { state, episode } = scene;
    const count = state.order.filter((o) => state.ownOpinion(o, episode.subject)).length;
    return `${count} of ${state.n - 1} suspect ${subjectOf(episode)}\n${declared(scene)}`;
  },
  legend: (episode) => ({
    subject: '', suspected: '', suspects: `suspects ${subjectOf(episode)}`, ...episode.timers && { timer: '' },
    ...!episode.own && { message: `news of ${subjectOf(episode)}` },
  }),
};

const verdicts = {
  node: suspicions,
  call: () => true,
  status: declared,
  legend: () => ({ suspected: '', suspects: '' }),
};

export const lenses = {
  silence,

  lives: {
    ...silence,
    node(scene, i) {
      const { episode, state } = scene, look = silence.node(scene, i);
      if (i === episode.subject) return { ...look, note: `life ${state.nodes[i].life}` };
      const life = episode.news.some((e) => e.node === i && e.t <= scene.t && e.gen?.[e.of.indexOf(episode.subject)]);
      const beat = episode.beat(episode.history.event(state.heardBy(i, episode.subject)));
      const text = `life ${life ? 2 : 1}, no. ${beat}`;
      return look.tag ? { tag: { ...look.tag, text, said: `${look.tag.said}, ${text}` } } : { note: text };
    },
    legend: (episode) => (({ timer, ...others }) => others)(silence.legend(episode)),
  },

  phi: { ...silence, aside: (episode) => episode.learns && accrual, observer: ({ episode }) => episode.observer },

  votes: { ...silence, aside: () => ballot, observer: () => -1 },

  opinions: {
    ...verdicts,
    node: (scene, i) => ({ is: i === scene.episode.subject ? 'subject' : '', ...suspicions(scene, i) }),
    call: ({ episode }, c) => c.to === episode.subject,
    legend: () => ({ subject: '', ...verdicts.legend() }),
    aside: () => table,
    observer: ({ episode }) => episode.subject,
  },

  verdicts,

  // free shows the table of the first node that runs.
  free: {
    ...verdicts,
    node: (scene, i) =>
      ({ is: !scene.episode.own && i === lenses.free.observer(scene) ? 'subject' : '', ...suspicions(scene, i) }),
    legend: ({ own }) => ({ ...!own && { subject: 'its table is shown' }, ...verdicts.legend() }),
    aside: (episode) => !episode.own && table,
    observer: ({ state }) => state.order.find((i) => state.fate[i] === Up) ?? 0,
    pace: ({ own, run }) => ({ rate: 3, flying: own || !run.aligned ? 0.1 : 0.5 }),
  },

  news: {
    node: ({ episode, t }, i) => ({ is: episode.knows.get(i) <= t ? 'knows' : '' }),
    call: ({ episode }, c) => episode.knows.get(c.from) < c.t,
    status: ({ episode, state, t }) =>
      `${[...episode.knows.values()].filter((at) => at <= t).length} of ${state.n} have the heartbeat`,
    legend: () => ({ message: 'message with the heartbeat', knows: 'has it' }),
    nodesOnly: true, // the monitor has no part in this
    rounds: true,
  },

  messages: {
    node: () => ({}),
    call: () => true,
    status({ episode: { calls, beats, run }, t }) {
      if (t < calls[0].t) return '';
      const count = (list) => list.filter((e) => e.t <= t && e.t > t - run.gossip).length;
      return `${count(calls)} between nodes and\n${count(beats)} to the monitor in ${run.gossip} s`;
    },
    legend: () => ({}),
    rounds: true,
    mesh: true, // before the run, all pairs of nodes are joined
  },

  calls: {
    node: ({ episode: { subject, calls }, t }, i) => ({
      is: i === subject ? 'subject' : calls.some((c) => c.from === subject && c.to === i && c.arrives <= t) ?
        'knows' : '',
    }),
    call: ({ episode }, c) => c.from === episode.subject,
    status: ({ episode }) => `Calls of ${subjectOf(episode)}`,
    legend: () => ({ subject: '', knows: 'was called' }),
    nodesOnly: true,
    rounds: true,
  },
};
