import { filled, setting } from './words.js';

const backends = {
  sim: 'in a simulator', local: 'on this machine', docker: 'in containers', swarm: 'in a Docker Swarm',
  kubernetes: 'in Kubernetes', ssh: 'on other machines',
};

// failMeans explains T_fail.
export const failMeans = (run) => run?.alone ? 'The time scale of the nodes’ detector.' :
  run?.rules?.own || run?.adaptive ?
  'The monitor considers a node silent after this long without a heartbeat.' :
  'An observer suspects a node after this long without a sign of life.';

// settings returns a run's settings as [name, value, explanation].
export function settings(run) {
  if (!run) return [];
  const own = run.rules?.own;
  const list = [
    ['Heartbeat interval', run.heartbeat, run.alone ? '' : 'Each node tells the monitor this often that it is alive.' +
      (own ? ` It also ${filled(run.rules.sends, run)}.` : '')],
    ['Gossip interval', !(own && run.alone) && run.gossip,
      own ? 'Each node tells the monitor this often whom it suspects.' :
      'Each node tells one other node this often what it knows.'],
    ['Timeout (T_fail)', run.fail, failMeans(run)],
    ['Worst-case detection', run.bound, 'The longest time from the death of one node to the verdict, with these ' +
      'settings. It includes a margin for late rounds and slow machines.'],
  ].filter(([, value]) => value).map(([name, value, about]) => [name, setting(value), about]);
  if (run.freshness === 'emission') {
    list.push(['The timeout starts', 'when a heartbeat is sent', 'The time for relaying it counts too.']);
  }
  if (run.freshness === 'arrival' && !own) {
    list.push(['The timeout starts', 'when a heartbeat arrives', 'The time for relaying it does not count.']);
  }
  if (run.aligned === false && run.messages && !own) {
    list.push(['Gossip rounds', 'are not synchronised', 'Each node begins its rounds by its own clock.']);
  }
  if (run.speed && Math.abs(run.speed - 1) > 0.001) {
    list.push(['Speed', `× ${Number(run.speed.toPrecision(3))}`,
      'The nodes send heartbeats this many times as often as by default.']);
  }
  if (run.backend) list.push(['The nodes run', backends[run.backend] ?? `on ${run.backend}`, '']);
  if (run.seed) list.push(['Random seed', String(run.seed), 'A simulation with this seed repeats the run exactly.']);
  return list;
}
