// The functions here return the page's texts. They only use their arguments.
import { cases } from './cases.js';

const longestList = 100; // characters of the names in a list of nodes

export function protocolTitle(run) {
  if (run?.protocol === 'mixed') return 'Mixed protocols';
  return String(run?.rules?.title || run?.protocol || 'Unknown protocol');
}

// filled returns a text of the protocol's rules with the run's intervals in it.
export function filled(text, run) {
  return String(text).replace(/\{(heartbeat|gossip|fail)\}/g,
    (_, name) => run?.[name] ? setting(run[name]) : `T_${name}`);
}

// rule explains in a sentence when a node is declared failed.
export function rule(run) {
  const rules = run?.rules?.suspects ?? 'after {fail} without a sign of life';
  const how = filled(run?.adaptive ? rules.replace('{fail}', 'an unusually long time') : rules, run);
  if (run?.alone) {
    return 'There is no monitor. A node counts as failed here when ' +
      `${run.faults === 'all' ? 'all running nodes on the judging side of any partition' : 'enough others'} have declared it so. ` +
      `A node suspects another one ${run.votes ? 'that has not answered its calls for half of T_fail' : how}.`;
  }
  return 'A node is declared failed when the monitor gets no heartbeat from it and its observers suspect it. ' +
    `An observer suspects a node ${how}.`;
}

// seconds formats a duration.
export function seconds(s) {
  if (s === null || s === undefined || !Number.isFinite(s)) return 'unknown';
  const size = Math.abs(s);
  if (size >= 119.95) {
    const whole = Math.round(size);
    return `${s < 0 ? '−' : ''}${Math.floor(whole / 60)} min ${whole % 60} s`;
  }
  if (size > 0 && size < 0.0995) return `${minus((s * 1000).toFixed(0))} ms`;
  return `${tenths(s)} s`;
}

// delay formats the time until a change. A source that polls has seen the change up to a second late.
export function delay(state, s) { return state.run.polled ? `about ${Math.max(1, Math.round(s))} s` : seconds(s); }

// verdictTime says when node i got its verdict.
export function verdictTime(state, i) {
  const at = state.verdictAt[i];
  if (state.timed(at)) return `at ${instant(at)}`;
  return at > state.run.t ? 'while this view had no news' : 'before this view began';
}

// setting formats a duration that a user has set, with up to three decimals.
export function setting(s) { return Number.isFinite(s) ? `${Math.round(s * 1000) / 1000} s` : 'unknown'; }

export function tenths(s) { return minus(s.toFixed(1)); }
function minus(text) { return /^-0(\.0+)?$/.test(text) ? text.slice(1) : text.replace('-', '−'); }

export function instant(t) { return `${minus(t.toFixed(t < 1000 ? 2 : 1))} s`; }

export function counted(n, one, many = `${one}s`) { return `${n.toLocaleString('en')} ${n === 1 ? one : many}`; }

export function percent(share) { return `${Number((100 * share).toPrecision(12))}%`; }

export function listed(names, most = 6) {
  if (names.length <= 1) return names.join('');
  if (names.length > most) return `${names.slice(0, most - 1).join(', ')} and ${names.length - most + 1} more`;
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

const isIPv6 = (name) => /:.*:/.test(name);

// shortName cuts a long IPv6 address down to its end, in which the nodes of a network differ.
export const shortName = (name) => isIPv6(name) && name.length > 18 ? `…${name.slice(-14)}` : name;

// range lists nodes by name. More than three whose names count up are written as from-to, and all
// nodes of a machine by its name.
export function range(state, nodes) {
  const machine = nodes.length > 1 &&
    state.machines.find((m) => m.nodes.length === nodes.length && m.nodes.every((i) => nodes.includes(i)));
  if (machine) return `the ${nodes.length} nodes of ${machine.name}`;
  const names = nodes.map((i) => state.name(i));
  const hexadecimal = (name) => isIPv6(name) && !name.startsWith('['); // it has no port at its end
  const parts = names.map((name) => !hexadecimal(name) && /^(.*?)(\d+)$/.exec(name));
  const counts = parts.every((p, x) => p && p[1] === parts[0][1] && Number(p[2]) === Number(parts[0][2]) + x);
  if (names.length > 3 && counts) return `${names[0]} to ${names.at(-1)}`;
  const fitting = Math.floor(longestList / Math.max(...names.map((name) => name.length)));
  return listed(names, Math.max(2, Math.min(6, fitting)));
}

// processes lists processes by their names.
function processes(state, names) {
  const nodes = state.nodes.flatMap(({ name }, i) => names.includes(name) ? [i] : []);
  const servers = names.filter((name) => name === 'monitor' || name === 'provider').map((name) => `the ${name}`);
  const most = nodes.length > 2 && nodes.length >= state.n - 1;
  if (most && servers.length === (state.run.alone ? 0 : 2)) return 'all others';
  return listed([most ? 'the other nodes' : range(state, nodes), ...servers].filter(Boolean));
}

// linkFault describes the links between two lists of processes. `how` is the lost share, such as 10%, or says what
// happens to calls.
export function linkFault(state, from, to, how) {
  const a = processes(state, from), b = processes(state, to);
  const calls = { drop: 'are dropped', refuse: 'are refused', hang: 'hang', pass: 'work again' }[how];
  if (calls) return `calls from ${a} to ${b} ${calls}`;
  const what = how === '100%' ? 'everything that' : `${how} of what`;
  return `${what} ${a} ${from.length === 1 ? 'sends' : 'send'} to ${b} is lost`;
}

// condition returns a node's condition in one or two words.
export function condition(state, i) {
  if (state.failed[i]) return 'failed';
  if (hasLeft(state, i)) return 'gone';
  if (state.forgotten[i]) return 'forgotten';
  return state.count[i] > 0 ? 'suspected' : state.overdue(i) ? 'silent' : 'alive';
}

export const hasLeft = (state, i) => state.fate[i] !== 0 && state.outage[i].how === 'left';

// undeclared says what was done to a node that the monitor has not declared failed. It returns '' for
// all other nodes.
export function undeclared(state, i, t) {
  if (state.failed[i] || state.forgotten[i] || state.fate[i] === 0 || state.run.alone && hasLeft(state, i)) return '';
  const { how, at, untimed } = state.outage[i];
  return `${how}${untimed ? '' : ` ${seconds(Math.max(0, t - at))} ago`}, not yet declared failed`;
}

export function capital(text) { return text.charAt(0).toUpperCase() + text.slice(1); }

// question asks for the reason of a node's condition.
export function question(state, i) {
  const down = !hasLeft(state, i) && !state.forgotten[i] && (state.fate[i] !== 0 || state.cutOff(i));
  return down && !state.failed[i] ? `Why is ${state.name(i)} not declared failed yet?` :
    `Why is ${state.name(i)} ${condition(state, i)}?`;
}

// trouble returns what keeps a running node from taking part, or '' if nothing is known.
export function trouble(state, i) { return state.failed[i] ? '' : state.trouble[i]; }

// parted returns the word for nodes that a partition separates from the judges.
export const parted = (state, nodes) =>
  !state.run.alone || nodes.every((i) => state.isolated(i)) ? 'cut off' : 'separated';

// truth returns what was done to a node and when, or '' if it is running or nothing is known.
export function truth(state, i) {
  const words = [];
  const outage = state.outage[i];
  if (state.fate[i] !== 0) words.push(outage.untimed ? outage.how : `${outage.how} at ${instant(outage.at)}`);
  const from = [];
  const beyond = () => counted(state.order.filter((o) => state.side[o] !== state.side[i]).length, 'node');
  if (state.side[i] > 0 || state.run.alone && state.isolated(i)) from.push(beyond());
  if (state.unheard(i)) from.push('the monitor');
  if (from.length) words.push(`${parted(state, [i])} from ${listed(from)} since ${instant(state.cutAt)}`);
  return words.join(', ');
}

// tableRow returns the cells of a node's row in the table, without its name.
export function tableRow(state, i, t) {
  const verdict = undeclared(state, i, t) ? 'not yet declared' : condition(state, i), fate = truth(state, i);
  return [
    verdict + (fate ? ` (${fate})` : '') + (trouble(state, i) ? `: ${trouble(state, i)}` : ''),
    state.beatAt[i] !== null ? `${seconds(Math.max(0, t - state.beatAt[i]))} ago` :
      state.run.fail ? 'none yet' : 'unknown',
    `${state.count[i]} of ${state.voters(i)}`,
    state.voice[i] ? 'yes' : state.partial && !state.recorded[i] ? 'unknown' : 'no', state.nodes[i].address,
  ];
}

// dueAt returns when an observer will suspect a node if it hears nothing more of it. A detector with its own timers does not tell.
export function dueAt(state, by, of) {
  const at = state.heardAt(by, of);
  const { fail, rules, votes, adaptive } = state.run;
  return at === null || !fail || rules?.own || votes || adaptive ? null : at + fail;
}

// pair returns the tooltip of a matrix cell: what an observer knows of a node.
export function pair(history, state, by, of, t) {
  const a = state.name(by), b = state.name(of);
  if (by === of) return `${a} itself`;
  const suspects = state.suspects(by, of) || state.ownOpinion(by, of);
  const at = state.heardAt(by, of);
  if (state.partial && !state.recorded[by]) return `the opinions of ${a} are not recorded`;
  const parts = [];
  if (!state.recorded[by] || !state.tracesNews) {
    const since = state.suspectsSince(by, of);
    parts.push(!suspects ? `${a} reports no suspicion of ${b}` :
      state.timed(since) ? `${a} has suspected ${b} since ${instant(since)}` : `${a} suspects ${b}`);
  } else if (at === null) {
    parts.push(`${a} has not heard of ${b}` + (suspects ? ' and suspects it' : ''));
  } else {
    const age = Math.max(0, t - at);
    const heard = `${a} heard of ${b} ${seconds(age)} ago, ${through(history, state, by, of)}`;
    const dueTime = dueAt(state, by, of);
    const due = dueTime === null ? null : dueTime - t;
    if (due === null && !suspects) parts.push(heard);
    else if (!state.suspects(by, of) && suspects) parts.push(`${heard}; the matrix does not have its suspicion`);
    else if (suspects) parts.push(`${heard}; it has suspected it since ${instant(state.suspicionBegan(by, of))}`);
    else if (due > 0) parts.push(`${heard}; it would suspect it in ${seconds(due)}`);
    else parts.push(`${heard}; it will suspect it at its next check`);
  }
  if (!state.voice[by]) parts.push('its opinion does not count now');
  const differs = state.disagreesSince(by, of);
  if (differs !== null) {
    parts.push(`for ${seconds(Math.max(0, t - differs))} it has considered ${b} ` +
      `${state.failed[of] ? 'alive' : 'failed'}, unlike the ${state.run.alone ? 'others' : 'monitor'}`);
  }
  return parts.join('; ');
}

// unseen says whose messages the source lacks, or returns '' if it has them all.
export function unseen(state) {
  if (state.run?.messages === false) return 'This source does not see messages';
  const nodes = state.order.filter((i) =>
    !state.recorded[i] && (state.partial || state.isPython(i) || state.beatAt[i] !== null));
  if (!nodes.length) return '';
  const python = nodes.every((i) => state.isPython(i)) ? `the Python node${nodes.length === 1 ? '' : 's'}` : '';
  return `The messages of ${python || range(state, nodes.sort((a, b) => a - b))} are not recorded`;
}

// through returns from which node an observer got its latest news of another node.
export function through(history, state, by, of, number = state.heardBy(by, of)) {
  const e = history.event(number);
  if (!e) return 'before the recording began';
  if (e.via === of) return 'directly';
  if (e.via === by) return 'when it joined';
  return `through ${state.name(e.via)}`;
}

const kinds = {
  gossip: 'gossip', syn: 'handshake (syn)', ack: 'handshake (ack)', ack2: 'handshake (ack2)',
  ping: 'ping', 'ping-req': 'request to ping another node', 'ping-ack': 'answer to a ping', 'ping-nack': 'no answer yet',
};
const outcomes = {
  ok: 'arrived', refused: 'was refused', timeout: 'was not answered', fault: 'was answered with an error',
};

const endings = { pass: 'passed', fail: 'failed', unknown: 'ended without a clear result' };

// ending describes how a run has ended.
export function ending({ verdict, text }) {
  return [endings[verdict] ?? 'ended', text].filter(Boolean).join(': ');
}

// describe describes an event in a sentence.
export function describe(e, state) {
  const name = (i) => state.name(i);
  switch (e.k) {
    case 'run': return 'the run begins';
    case 'node': return `${e.name} becomes known`;
    case 'gone': return `${name(e.node)} is forgotten`;
    case 'start': return `${e.who} starts${e.life > 1 ? ` again (incarnation ${e.life})` : ''}`;
    case 'act': return describeAct(e, state);
    case 'send': return `${name(e.from)} → ${name(e.to)}: ${kinds[e.m] ?? e.m}`;
    case 'end': {
      const call = state.calls.get(e.id);
      return call ? `${name(call.from)} → ${name(call.to)}: ${kinds[call.m] ?? call.m} ${outcomes[e.how] ?? e.how}` :
        `a call ${outcomes[e.how] ?? e.how}`;
    }
    case 'heard': {
      if (!state.tracesNews && e.via !== e.node) return `${name(e.node)} reads a message from ${name(e.via)}`;
      const renewed = e.of.filter((_, x) => !e.renewed || e.renewed[x]).map(name);
      const news = renewed.length ? `heard of ${listed(renewed)}` : 'heard nothing new';
      return `${name(e.node)} ${news}${e.via === e.node ? '' : ` from ${name(e.via)}`}`;
    }
    case 'opinion':
      return e.suspect ? `${name(e.node)} suspects ${name(e.of)}${why(e.why, state.run)}` :
        `${name(e.node)} no longer suspects ${name(e.of)}`;
    case 'decision':
      if (e.node === e.of) return `${name(e.node)} decides by itself who has failed`;
      return `${name(e.node)} declares ${name(e.of)} ${e.failed ? 'failed' : 'alive'}`;
    case 'status': return `${name(e.node)} lists ${name(e.of)} as ${e.status}`;
    case 'handover': return 'the script has ended, and what is done by hand from now on is not recorded';
    case 'faults': return 'the faults in force change';
    case 'note': return `${name(e.node)} notes about ${name(e.of)}: ${e.text}`;
    case 'beat': return `heartbeat of ${name(e.node)} reaches the monitor`;
    case 'cell':
      return (state.run.alone ? '' : 'the monitor learns: ') +
        `${name(e.by)} ${e.suspect ? 'suspects' : 'no longer suspects'} ${name(e.of)}`;
    case 'cleared':
      return `${listed(e.by.map(name))} no longer ${e.by.length === 1 ? 'suspects' : 'suspect'} ${name(e.of)}`;
    case 'aware':
      return `${listed(e.learnt.map(name))} now ${e.learnt.length === 1 ? 'knows' : 'know'} ` +
        `that ${name(e.node)} is back (${e.aware.length} of ${e.aware.length + e.unaware.length})`;
    case 'row':
      return state.run.alone ? `${name(e.by)} has no opinions yet` : `the monitor resets its row of ${name(e.by)}`;
    case 'voice': return `the opinion of ${name(e.node)} ${e.eligible ? 'counts' : 'no longer counts'}`;
    case 'settings': return `the nodes run ${e.protocol || 'an unknown protocol'}, with T_fail ${setting(e.fail)}`;
    case 'machines': return `the nodes run on ${listed(e.machines.map((m) => m.name))}`;
    case 'groups': return `the network is about to split into ${counted(e.groups.length, 'group')}`;
    case 'trouble': return e.text ? `${name(e.node)} ${e.text}` : `${name(e.node)} takes part`;
    case 'verdict':
      if (e.failed && !e.by?.length) return `verdict: ${name(e.node)} failed, because no observer reports it alive`;
      if (e.failed) return `verdict: ${name(e.node)} failed, because ${counted(e.by.length, 'observer')} agree`;
      if (e.forgotten) return `the cluster no longer knows ${name(e.node)}`;
      if (state.run?.alone) return `the nodes no longer agree that ${name(e.node)} has failed`;
      if (e.dead) return `wrong verdict: ${name(e.node)} is declared alive, but it is still dead`;
      return `verdict: ${name(e.node)} is alive` + (e.false ? ' (the earlier verdict was wrong)' : '');
    case 'deaf':
      return e.text ? `the monitor is ${e.text}` : 'the monitor hears enough nodes again';
    case 'away': return e.text ? `no news from the monitor: ${e.text}` : 'the monitor answers again';
    case 'case': return describeCase(e, state);
    case 'log': return `${e.who}: ${e.text}`;
    case 'end-of-run': return `the run ${ending(e)}`;
    default: return String(e.k);
  }
}

function why(reason, run) {
  if (reason === 'silent') return run?.adaptive ? ': silent for unusually long' : ': silent for T_fail';
  if (reason === 'unanswered') return ': it does not answer';
  if (reason === 'detector') return '';
  if (reason === 'slot' || reason === 'missed slot') return ': it missed its turn';
  return reason ? `: ${reason}` : '';
}

function describeAct(e, state) {
  const servers = (e.text ?? '').split(' ').filter((name) => name === 'monitor' || name === 'provider');
  const who = listed([range(state, e.nodes ?? []), ...servers.map((name) => `the ${name}`)].filter(Boolean)) || e.text;
  const is = (e.nodes?.length ?? 0) + servers.length > 1 ? 'are' : 'is';
  switch (e.what) {
    case 'kill': return `${who} ${is} ${e.verb === 'unplug' ? 'unplugged' : 'killed'}`;
    case 'leave': return `${who} ${is === 'is' ? 'leaves' : 'leave'} the cluster`;
    case 'interrupt': return `Ctrl-C at ${who}`;
    case 'restart': case 'start': return `${who} ${is} started again`;
    case 'pause': return `${who} ${is} paused`;
    case 'resume': return `${who} ${is} resumed`;
    case 'partition': return `${who} ${is} ${state.run?.alone ? 'split from the rest' : 'cut off'}`;
    case 'cut': return `everything that ${(e.text ?? '').replace(' ', ' sends to ')} is lost`;
    case 'drop': case 'calls': case 'mend':
      if (e.what !== 'mend' && e.text !== '0%') return linkFault(state, e.from, e.to, e.text);
      return `the ${e.what === 'mend' ? 'cut' : 'loss'} from ${processes(state, e.from)} ` +
        `to ${processes(state, e.to)} ends`;
    case 'heal': return e.verb === 'reunite' ? 'the partition ends' : 'the network is healed';
    case 'undo': return 'the last action has failed';
    case 'other': return `the script runs “${e.command}”`;
    case 'loss': return `loss of ${e.text}`;
    case 'add': return 'one more node is started';
    case 'menu': return `menu: ${e.text}`;
    case 'mark': return e.text;
    default: return `${e.what} ${who ?? ''}`.trim();
  }
}

// caseTitle says what a test case measures.
export function caseTitle(n) { return cases[n]?.title ?? `test case ${n}`; }

// sinceRestart returns how long after a restart test case 3 ended, as {text, late}. It returns null for other results.
// The result's own time counts from the start of the case, which may include a kill and any wait for the user. The
// monitor withdraws its verdict when it first hears the restarted node. late is true if the case began when the news
// had spread already, so that the time is only an upper limit.
export function sinceRestart({ case: n, seconds: took, verdict_s: heard }) {
  if (n !== 3 || !Number.isFinite(took) || !Number.isFinite(heard)) return null;
  const late = heard < 0 && took < 0.01;
  return { text: `${late ? 'at most ' : ''}${seconds(took - heard)}`, late };
}

function describeCase(e, state) {
  const result = e.result;
  switch (e.what) {
    case 'begin': return `test case ${e.n} begins`;
    case 'cancel': return `test case ${e.n} is cancelled`;
    case 'end': {
      const found = state.results.find((r) => r.result === result)?.detection;
      if (found) return `measured: ${caseTitle(e.n)}, ${seconds(found.took)} after the ${found.from}`;
      const back = result && sinceRestart(result);
      const took = back ? `${back.text} after the monitor noticed it` : seconds(result?.seconds);
      return `measured: ${caseTitle(e.n)}, ${took}`;
    }
    default: return `${caseTitle(e.n)}: ${e.waiting ?? e.what}`;
  }
}
