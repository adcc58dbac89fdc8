import { filled, setting } from './words.js';

const backends = {
  sim: 'a simulation', local: 'this machine', docker: 'containers', swarm: 'a Docker Swarm', kubernetes: 'Kubernetes',
};

export const within = 'worst-case detection';

// settings returns a run's settings as [name, value, explanation].
export function settings(run) {
  if (!run) return [];
  const own = run.rules?.own;
  const list = [
    ['heartbeat', run.heartbeat, 'Each node tells the monitor this often that it is alive.' +
      (own ? ` It also ${filled(run.rules.sends, run)}.` : '')],
    ['gossip', run.gossip, own ? 'Each node tells the monitor this often whom it suspects.' :
      'Each node tells one other node this often what it knows.'],
    ['T_fail', run.fail, own ? 'The monitor considers a node silent after this long without a heartbeat.' :
      'An observer suspects a node after this long without a sign of life.'],
    [within, run.bound, 'The longest time from the death of one node to the verdict, with these settings. ' +
      'It includes a margin for late rounds and slow machines.'],
  ].filter(([, value]) => value).map(([name, value, about]) => [name, setting(value), about]);
  if (run.freshness === 'emission') {
    list.push(['timeout from', 'sending', 'T_fail counts from when a heartbeat is sent, however long it was relayed.']);
  }
  if (run.freshness === 'arrival' && !own) {
    list.push(['timeout from', 'arrival', 'T_fail counts from when a heartbeat arrives, however long it was relayed.']);
  }
  if (run.aligned === false && run.messages && !own) {
    list.push(['rounds begin', 'at any time', 'Each node has a clock of its own for its gossip rounds.']);
  }
  if (run.speed && Math.abs(run.speed - 1) > 0.001) {
    list.push(['speed', `× ${Number(run.speed.toPrecision(3))}`, 'All intervals are shorter than the original’s by this factor.']);
  }
  if (run.backend) list.push(['on', backends[run.backend] ?? run.backend, 'Where the nodes run.']);
  if (run.seed) list.push(['seed', String(run.seed), 'A simulation with the same seed repeats this run exactly.']);
  return list;
}
