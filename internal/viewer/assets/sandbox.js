// @ts-check
import { Dead, Paused } from './state.js';

const ahead = 60;    // s that are simulated beyond the last act
const longest = 600; // s after which the cluster begins anew
const calm = 1;      // s before the first act
const ticks = 5;     // in a second. A script's sleep lasts a whole number of them.

/**
 * after returns the next time at which the script can act.
 * @param {number} t
 */
const after = (t) => Math.floor(ticks * Math.max(t, calm) + 1) / ticks;

// tools has the script's word for each thing that a click can do to a node.
export const tools = { 'kills it': 'kill', 'freezes it': 'pause', 'cuts it off': 'partition' };

// Sandbox is a cluster to play with. It writes each act into a script. A simulation repeats exactly, so the run of
// the longer script has the same past. Times count from the script's calm.
export class Sandbox {
  /**
   * @param {{script: string, play?: string}} variant The sandbox has the cluster and the warm-up of the script, and
   *   begins with the lines of play.
   */
  constructor({ script, play = '' }) {
    const [, cluster, warmUp] = /^(cluster .*)((?:\n+(?:allow|await|sleep) .*)*)/m.exec(script) || ['', '', ''];
    // A student's faults may cause any verdict, or prevent it. Neither must fail the run.
    this.head = [cluster, 'allow dead others', 'allow alive others', warmUp.trim(), `calm ${calm}s`];
    /** @type {{t: number, line: string}[]} */
    this.acts = [];
    let t = calm;
    for (const line of play.split('\n').filter(Boolean)) {
      const [, seconds] = /^sleep ([\d.]+)s\b/.exec(line) || [];
      if (seconds) t += Number(seconds); else this.acts.push({ t, line });
    }
    this.end = t + ahead;
    this.changed = false; // by the student
    const lines = this.acts.map(({ line }) => line);
    /** Lines that break links, and must be repeated after each heal. */
    this.lasting = lines.slice(lines.lastIndexOf('heal') + 1).filter((line) => /\b(loss|cut) /.test(line));
  }

  get script() { return [...this.head, written([...this.acts, { t: this.end, line: '' }])].join('\n'); }

  // play returns the lines with which another sandbox repeats the acts.
  get play() { return written(this.acts); }

  /**
   * click uses a tool on a node or on the monitor. A dead or frozen node runs again, whatever the tool is.
   * @param {import('./episode.js').Episode} episode the run of the script so far
   * @param {number} t
   * @param {string} name
   * @param {string} tool
   */
  click({ history, from }, t, name, tool) {
    const state = history.at(from + after(t) + 0.5 / ticks); // an earlier click may be due at the same time
    /** @type {string[]} */
    const names = state.nodes.map((/** @type {{name: string}} */ node) => node.name);
    const fate = state.fate[names.indexOf(name)];
    const word = fate === Dead ? 'restart' : fate === Paused ? 'resume' : tool;
    if (word !== 'partition') {
      this.act(t, [`${word} ${name}`], name);
      return;
    }
    const sides = [...state.side, state.monitorSide];
    const group = [...names, 'monitor'].filter((other, i) => Boolean(sides[i]) !== (other === name));
    this.act(t, ['heal', ...this.lasting, ...group.length ? [`partition ${group.join(',')}`] : []], 'heal');
  }

  /**
   * mend ends all cuts. A loss goes on, because a control of the lesson sets it.
   * @param {number} t
   */
  mend(t) {
    this.lasting = this.lasting.filter((line) => line.includes('loss '));
    this.act(t, ['heal', ...this.lasting], 'heal');
  }

  /**
   * act adds lines to the script, just after a time. It drops the lesson's later acts that have a word.
   * @param {number} t
   * @param {string[]} lines
   * @param {string} word
   */
  act(t, lines, word) {
    const at = after(t);
    this.changed = true;
    this.acts = this.acts.filter((a) => a.t <= at || !a.line.split(' ').includes(word))
      .concat(lines.map((line) => ({ t: at, line }))).sort((a, b) => a.t - b.t);
    this.end = this.acts[this.acts.length - 1].t + ahead;
  }

  /**
   * reach makes the script last until a time, and returns the nearest time that it can have.
   * @param {number} t
   */
  reach(t) {
    const nearest = Math.max(0, Math.min(t, longest));
    this.end = Math.max(this.end, nearest + 1);
    return nearest;
  }

  // extend makes the script longer. It returns false if it is long enough to slow the page down.
  extend() {
    this.end += ahead;
    return this.end <= longest;
  }
}

/**
 * written returns the lines of acts, with the sleeps between them.
 * @param {{t: number, line: string}[]} acts
 */
function written(acts) {
  return acts.flatMap(({ t, line }, i) => {
    const wait = (t - (i ? acts[i - 1].t : calm)).toFixed(1);
    return Number(wait) > 0 ? [`sleep ${wait}s`, line] : [line];
  }).join('\n');
}

/**
 * readPlay checks the lines of play in an address.
 * @param {string} play
 */
export function readPlay(play) {
  const { acts, end } = new Sandbox({ script: '', play });
  const known = /^(\[monitor\] )?(kill|restart|pause|resume|partition|cut|loss|heal)\b/;
  return acts.length && end <= longest + ahead && acts.every(({ line }) => known.test(line)) ? { value: play } :
    { wrong: `want faults and repairs within ${longest} s` };
}
