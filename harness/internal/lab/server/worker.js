// Runs a simulation for the page: {id, act} in, {id, wrong, at} and {events} out. Its
// time is kept to the wall clock's, times the pace, but a script runs as fast as it can.
// So does the act {do: 'replay', steps}, which repeats a run: see journal.js.
// The act {do: 'hold'} stops the clock until an act with the time `at` comes.
// The offline page puts everything into one script, with the simulator as a data URL.
if (!self.simulator) importScripts('wasm_exec.js', 'files.js');

const every = 50;   // ms from batch to batch
const share = 40;   // ms of them that the simulation may take
const longest = 2;  // s of time that are caught up with after a halt; more is left out

let pace = 1;
let clock = 0;     // ms that the cluster has run
let holds = 0;     // acts that the clock waits for
let replay = null; // {id, steps} while steps are left
const ready = begin();
ready.catch((e) => postMessage({ broken: `the simulation cannot be loaded: ${e.message}` }));

async function begin() {
  const answer = await fetch(self.simulator ?? 'sim.wasm');
  if (!answer.ok) throw new Error(`sim.wasm: ${answer.status} ${answer.statusText}`);
  const go = new Go();
  // Not streaming: that asks a server for the right content type.
  const { instance } = await WebAssembly.instantiate(await answer.arrayBuffer(), go.importObject);
  const ended = () => postMessage({ broken: 'the simulation has broken down' });
  go.run(instance).then(ended, ended);
  let last = performance.now();
  setInterval(() => {
    if (holds) return;
    const now = performance.now(), passed = (now - last) / 1000;
    last = now;
    if (replay) { catchUp(now); return; }
    let text = '';
    const playing = simulationPlays();
    let due = playing ? Infinity : Math.min(passed, longest) * pace;
    for (; due > 0 && simulationPlays() === playing && performance.now() - now < share; due--) {
      text += advance(Math.round(1000 * Math.min(due, 1)));
    }
    if (text) postMessage({ events: parse(text), late: !playing && (passed > longest || due > 0) });
  }, every);
}

function advance(ms) {
  clock += ms;
  return simulationAdvance(ms / 1000);
}

// perform does an act. It returns the reason if the simulation refuses it.
function perform(act) {
  const wrong = simulationAct(JSON.stringify(act));
  if (wrong) return JSON.parse(wrong);
  if (act.do === 'pace') pace = act.rate;
  if (act.do === 'new' || act.do === 'script') clock = 0;
  return null;
}

// release ends a hold, and brings the clock to the time of the act.
function release(at) {
  holds--;
  let text = '';
  while (clock < at) text += advance(Math.min(at - clock, 1000));
  if (text) postMessage({ events: parse(text) });
}

// catchUp does the steps of the replay that fit into one batch.
function catchUp(began) {
  const { steps } = replay;
  let text = '', wrong = null;
  while (steps.length && !wrong && performance.now() - began < share) {
    const { at, ...act } = steps[0];
    if (clock < at) text += advance(Math.min(at - clock, 1000));
    else if (steps.shift().do) wrong = perform(act);
  }
  text += advance(0);
  if (text) postMessage({ events: parse(text), late: true });
  if (wrong || !steps.length) endReplay(wrong);
}

function endReplay(wrong) {
  postMessage({ id: replay.id, wrong });
  replay = null;
}

function parse(lines) { return JSON.parse(`[${lines.trimEnd().replaceAll('\n', ',')}]`); }

onmessage = async ({ data: { id, act: { at, ...act } } }) => {
  try {
    await ready;
  } catch {
    return; // the page has been told
  }
  if (replay && act.do !== 'pace') endReplay({ error: 'another act has interrupted it' });
  if (at !== undefined) release(at);
  if (act.do === 'hold') holds++;
  if (act.do === 'new') pace ||= 1; // the page learns of a new cluster only when time passes
  if (act.do === 'replay') replay = { id, steps: act.steps };
  else postMessage({ id, wrong: act.do === 'hold' ? null : perform(act), at: clock });
};
