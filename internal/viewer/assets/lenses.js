// A lens chooses the one thing that a lesson's picture shows. Its functions take a scene, which is
// {episode, state, t}:
//
//   node(scene, i)    returns {is, arc, note}: the node's look, the filled share of its ring, and a remark
//   call(scene, call) reports whether a call is drawn
//   status(scene)     returns a line that sums the picture up
//   legend(episode)   returns [sign, meaning] for each sign
import { Up } from './state.js';
import { counted, range } from './words.js';

const failedSign = ['failed', 'declared failed'];

// opinion returns the look of an observer's opinion of a node, with the time left until it suspects it.
function opinion({ episode, state, t }, by, of) {
  if (by === of) return { is: 'subject' };
  if (state.ownOpinion(by, of)) return { is: 'suspects' };
  const silence = Math.max(0, t - state.heardAt(by, of));
  if (episode.timers) return { arc: Math.max(0, 1 - silence / episode.run.fail) };
  return episode.run.protocol === 'swim' ? {} : { note: `${Math.floor(silence)} s` };
}

function declared({ state }) {
  const failed = state.order.filter((i) => state.failed[i]).sort((a, b) => a - b);
  if (failed.length > 2) return `“${failed.length} nodes failed”`;
  if (failed.length) return `“${range(state, failed)} failed”`;
  return state.deaf ? '“I hear too little”' : '“All are alive”';
}

const subjectOf = (episode) => episode.history.head.name(episode.subject);

const silence = {
  node: (scene, i) => opinion(scene, i, scene.episode.subject),
  call: ({ episode: { subject, run } }, c) => run.protocol === 'swim' ?
    c.from === subject || c.to === subject || c.m === 'ping-req' : c.news || c.lost,
  status(scene) {
    const { state, episode } = scene;
    const count = state.order.filter((o) => state.ownOpinion(o, episode.subject)).length;
    return `${count} of ${state.n - 1} suspect ${subjectOf(episode)}\nMonitor: ${declared(scene)}`;
  },
  legend: (episode) => [
    ['gossip', `${episode.run.protocol === 'swim' ? 'message about' : 'news of'} ${subjectOf(episode)}`],
    ...episode.timers ? [['arc', 'timer']] : [], ['doubts', `suspects ${subjectOf(episode)}`], failedSign,
  ],
};

export const lenses = {
  silence,

  lives: {
    ...silence,
    node(scene, i) {
      const { episode, state } = scene, { is } = silence.node(scene, i);
      if (i === episode.subject) return { is, note: `life ${state.nodes[i].life}` };
      const life = episode.news.some((e) => e.node === i && e.t <= scene.t && e.gen?.[e.of.indexOf(episode.subject)]);
      const beat = episode.beat(episode.history.event(state.heardBy(i, episode.subject)));
      return { is, note: `life ${life ? 2 : 1}, no. ${beat}` };
    },
    legend: (episode) => silence.legend(episode).filter(([sign]) => sign !== 'arc'),
  },

  opinions: {
    node: (scene, i) => opinion(scene, scene.episode.subject, i),
    call: ({ episode }, c) => c.to === episode.subject,
    status: (scene) => `Monitor: ${declared(scene)}`,
    legend: (episode) => [['arc', 'timer'], ['doubts', `suspected by ${subjectOf(episode)}`], failedSign],
  },

  verdicts: {
    node: ({ state }, i) => ({ is: 'judged', arc: state.share(i) }),
    call: ({ state }, c) => state.fate[c.from] === Up,
    status: (scene) => `Monitor: ${declared(scene)}`,
    legend: () => [['gossip', 'message'], ['arc doubted', 'share of nodes that suspect it'], failedSign],
  },

  news: {
    node: ({ episode, t }, i) => ({ is: episode.knows.get(i) <= t ? 'knows' : '' }),
    call: ({ episode }, c) => episode.knows.get(c.from) <= c.t,
    status: ({ episode, state, t }) =>
      `${[...episode.knows.values()].filter((at) => at <= t).length} of ${state.n} have the heartbeat`,
    legend: () => [['gossip', 'message with the heartbeat'], ['knows', 'has it']],
    rounds: true,
  },

  messages: {
    node: () => ({}),
    call: () => true,
    status: ({ episode, state, t }) => t === episode.from ? `All to all: ${state.n * (state.n - 1)} messages` :
      `Gossip: ${counted(episode.calls.filter((c) => c.t <= t).length, 'message')} so far`,
    legend: () => [['gossip', 'message']],
    rounds: true,
    mesh: true, // before the run, all pairs of nodes are joined
  },

  calls: {
    node: ({ episode: { subject, calls }, t }, i) => ({
      is: i === subject ? 'subject' : calls.some((c) => c.from === subject && c.to === i && c.t <= t) ? 'knows' : '',
    }),
    call: ({ episode }, c) => c.from === episode.subject,
    status: ({ episode }) => `Calls of ${subjectOf(episode)}`,
    legend: () => [['gossip', 'message'], ['knows', 'was called']],
    rounds: true,
  },
};
