import { ask } from './ask.js';
import { colours } from './colours.js';
import { make, setAttribute, setHidden, setText } from './dom.js';
import { draftsKey, isWriting, ruleName } from './draft.js';
import { Episode } from './episode.js';
import { lenses } from './lenses.js';
import { plots, strip, unitOf } from './plots.js';
import { judge, kindOf, namesOf, Progress, readGuess, readNumber, valid, writeGuess } from './prediction.js';
import { setProse } from './prose.js';
import { remarks } from './remarks.js';
import { Sandbox, tools } from './sandbox.js';
import { scriptRunner } from './source.js';
import { Theatre } from './theatre.js';
import { capital, counted, listed } from './words.js';
import { Workshop } from './workshop.js';

const outcomes = {
  right: 'Well predicted', possible: 'Other runs come out like that', wrong: 'It came out differently',
};

// opening stands before the lessons, with the number 0. It has only the step open.
const opening = {
  title: 'Click a node to kill it.', further: false, played: 0,
  variants: [{ script: 'cluster 8 brr\nsleep 30s', values: [] }],
};

// Course leads through the lessons. Each has the steps predict, run, compare, change and play. From change,
// the step watch plays a variant. The last lesson of the path also has the step rule. The attribute data-in
// lists the steps in which an element is shown.
export class Course {
  // worker is the address of the simulator. moved is called when the values of the address may have changed.
  constructor(lessons, worker, moved) {
    this.lessons = lessons;
    this.moved = moved;
    this.simulate = scriptRunner(worker);
    this.acting = Promise.resolve(); // ends when the run has all of the student's acts
    this.progress = new Progress('gossiprpc course'); // of finished lessons
    this.drafts = new Progress(draftsKey);
    this.root = document.getElementById('course');
    const at = this.at = (key) => this.root.querySelector(`[data-part="${key}"]`);
    this.theatre = new Theatre(at, { pick: (name) => this.pick(name), ended: () => this.ended() });
    this.workshop = new Workshop(at, this.simulate, moved);
    for (const button of this.root.querySelectorAll('[data-go]')) button.onclick = () => this.go(button.dataset.go);
    at('form').onsubmit = (e) => { e.preventDefault(); this.go('run'); };
    const number = at('number'), slider = at('slider');
    number.oninput = () => { slider.value = readNumber(number.value) || 0; this.predict(readNumber(number.value)); };
    at('none').onclick = () => this.predict([]);
    at('opening').onclick = () => this.open(0);
    at('anew').onclick = () => this.go(this.step);
    at('mend').onclick = () => this.act((t) => this.sandbox.mend(t));
    slider.oninput = () => { number.value = slider.value; this.predict(slider.valueAsNumber); };
    at('picture').onkeydown = (e) => { if (e.key === 'Enter' && this.step === 'predict') at('start').click(); };
    at('onward').onclick = () => this.open(this.number + 1);
    at('all').onclick = () => at('contents').showModal();
    at('close').onclick = () => at('contents').close();
    at('forget').onclick = () => this.forget();
    addEventListener('resize', () => { if (this.step === 'change') this.drawPlots(); });
  }

  // forget forgets all predictions. If the student has saved scripts or a rule, it asks what to do with them.
  async forget() {
    const saved = Object.keys(this.drafts.read()).filter(isWriting);
    const scripts = saved.filter((name) => name !== ruleName).length;
    const work = listed([scripts && counted(scripts, 'script'), saved.includes(ruleName) && 'a rule'].filter(Boolean));
    const answer = !saved.length ? 'keep' : await ask(`You have also saved ${work}. Do you want to keep that work?`,
      { keep: 'Forget only my progress', delete: 'Delete everything' });
    if (!answer) return;
    this.progress.forget();
    this.drafts.forget((name) => answer === 'keep' && isWriting(name));
    this.workshop.text = undefined;
    this.open(1);
  }

  // open begins a lesson. Without a number it is the first one that is not finished, or the opening if none is.
  // link has the values of an address, which say where in the lesson to go on.
  open(number = this.resumed(), link = {}) {
    const { at } = this, lesson = this.lessons[number - 1] ?? opening;
    const kept = number ? this.drafts.of(lesson) ?? this.progress.of(lesson) : null;
    const named = number && link.guess ? readGuess(lesson, link.guess) : null;
    const guess = number && valid(lesson, named) ? named : kept;
    const variant = lesson.variants[link.variant - 1] ?? lesson.variants[lesson.played];
    Object.assign(this, { number, lesson, variant, guess, sandbox: null });
    at('contents').close();
    setText(at('place'), number ? `${lesson.further ? 'Further · ' : ''}Lesson ${number}` : '');
    setText(at('title'), lesson.title);
    setText(at('onward'), number ? 'Next lesson' : 'Begin the lessons');
    this.steps = [...at('steps').children].map((button) => button.dataset.go)
      .filter((step) => step !== 'rule' || lesson === this.lessons.findLast((l) => !l.further));
    this.tool = link.tool ?? Object.values(tools).find((word) => this.variant.play?.startsWith(word)) ?? 'kill';
    if (number) this.fill();
    this.go(!number ? 'open' : guess === null ? 'predict' : link.step ?? 'predict', link);
  }

  // address returns the values of an address that leads to the present state.
  get address() {
    const { number, lesson, step, guess, sandbox, theatre } = this, variant = lesson.variants.indexOf(this.variant);
    return {
      lesson: number, step: ['open', 'predict', 'rule'].includes(step) ? '' : step,
      guess: number && valid(lesson, guess) ? writeGuess(guess) : '', rule: step === 'rule' ? this.workshop.text : '',
      variant: variant === lesson.played ? '' : variant + 1, tool: step === 'play' ? this.tool : '',
      ...sandbox?.changed && {
        play: sandbox.play, t: (theatre.episode ? theatre.t - theatre.episode.from : this.begins).toFixed(1),
      },
    };
  }

  resumed() {
    const done = this.lessons.map((l) => this.progress.of(l) !== null);
    return done.includes(true) ? done.indexOf(false) + 1 : 0;
  }

  fill() {
    const { at, lesson } = this;
    for (const part of ['intro', 'question', 'reason', 'more']) setProse(at(part), lesson[part]);
    this.makeForm();
    at('controls').replaceChildren(...lesson.controls.map((control, i) =>
      choice(control, `control${i}`, this.variant.values[i], (value) => this.change(i, value))));
    const values = Object.keys(tools), chosen = values.find((value) => tools[value] === this.tool);
    at('tools').replaceChildren(choice({ label: 'a click on a node', values }, 'tool', chosen, (value) => {
      this.tool = tools[value];
      this.offerTool();
      this.moved();
    }));
  }

  makeForm() {
    const { at, lesson, guess } = this, kind = kindOf(lesson);
    for (const part of this.root.querySelectorAll('[data-kind]')) setHidden(part, part.dataset.kind !== kind);
    at('slider').max = lesson.predict;
    at('number').value = kind === 'number' ? guess ?? '' : '';
    at('slider').value = at('number').value || 0;
    setText(at('unit'), unitOf(lesson.measures[0]).split(' ')[0]);
    at('choices').replaceChildren(choice(lesson.controls[0], 'guess', guess, (value) => this.predict(value)));
  }

  pick(name) {
    const { picked } = this.theatre;
    if (picked) this.predict(picked.includes(name) ? picked.filter((n) => n !== name) : [...picked, name].sort());
    else this.act((t) => this.sandbox.click(this.theatre.episode, t, name, this.tool));
  }

  // act lets a function add to the sandbox's script at the present time, and plays on. It waits for the run of the
  // act before, because a click depends on what that act has done.
  act(add) {
    const { sandbox, theatre } = this;
    this.acting = this.acting.then(() => {
      if (!sandbox || sandbox !== this.sandbox || !theatre.episode) return;
      add(theatre.t - theatre.episode.from);
      this.moved();
      return this.playOn();
    });
  }

  // offerTool gives the picture the chosen tool. A network can be mended if the tool or the lesson cuts it.
  offerTool() {
    const { theatre, sandbox, tool } = this;
    theatre.tool = sandbox ? tool : null;
    theatre.draw();
    setHidden(this.at('mend'), !sandbox || !/partition|cut/.test(tool + this.variant.play));
  }

  predict(guess) {
    this.guess = guess;
    if (valid(this.lesson, guess)) this.drafts.keep(this.lesson, guess);
    this.offerSteps();
    this.moved();
  }

  // offerSteps shows the prediction, and offers the steps that it opens.
  offerSteps() {
    const { at, lesson, theatre, guess } = this, kind = kindOf(lesson), ready = valid(lesson, guess);
    theatre.picked = kind === 'nodes' && this.step === 'predict' ? guess ?? [] : null;
    theatre.draw();
    setText(at('hint'), {
      nodes: ready && kind === 'nodes' ? `You picked ${namesOf(guess)}.` : 'Click nodes in the ring.',
      number: ready ? '' : `Guess a number from 0 to ${lesson.predict}.`,
      highest: ready ? '' : 'Choose one.',
    }[kind]);
    at('start').disabled = !ready;
    const finished = ready &&
      (['change', 'watch', 'play'].includes(this.step) || String(this.progress.of(lesson)) === String(guess));
    for (const button of at('steps').children) {
      button.disabled = !({ predict: true, run: ready, rule: true }[button.dataset.go] ?? finished);
      setHidden(button, !this.steps.includes(button.dataset.go));
      setAttribute(button, 'aria-current', button.dataset.go === this.step.replace('watch', 'change') ? 'step' : null);
    }
  }

  go(step, link = {}) {
    const { at, lesson, guess } = this;
    this.step = this.root.dataset.step = step;
    for (const el of this.root.querySelectorAll('[data-in]')) setHidden(el, !el.dataset.in.split(' ').includes(step));
    if (this.number === this.lessons.length) setHidden(at('onward'), true);
    if (step === 'change') setHidden(at('to-rule'), !this.steps.includes('rule'));
    for (const [button, key] of [[at('cue-before'), '←'], [at('cue-after'), '→']]) {
      button.title = button.ariaLabel + (step === 'run' ? ` (${key})` : ''); // elsewhere the keys change the step
    }
    if (step === 'compare') this.progress.keep(lesson, guess);
    if (['run', 'compare'].includes(step)) this.compare();
    if (step === 'change') this.drawPlots();
    if (this.number) this.offerSteps(); else this.theatre.picked = null;
    this.link();
    this.list();
    this.stage(link);
    this.moved();
    at(step === 'compare' ? 'outcome' : 'title').focus({ preventScroll: true });
    scrollTo(0, 0);
  }

  // stage simulates the run of the current step, and hands it to the theatre.
  async stage({ play, t = 0 } = {}) {
    const { lesson, step, theatre } = this, turn = this.turn = {};
    const predicted = lesson.variants.find((v) => step !== 'predict' && v.values[0] === this.guess);
    const own = predicted ?? lesson.variants[lesson.played], variant = step === 'watch' ? this.variant : own;
    theatre.wait('The cluster is being simulated …');
    this.sandbox = ['open', 'play'].includes(step) ? new Sandbox({ ...this.variant, ...play && { play } }) : null;
    if (this.sandbox) this.sandbox.changed = Boolean(play);
    this.begins = this.sandbox?.reach(t);
    theatre.leadsOn = step === 'run';
    theatre.brief = ['predict', 'compare'].includes(step);
    this.offerTool();
    if (this.sandbox) return this.playOn();
    if (step === 'rule') return this.workshop.open();
    if (step === 'change') return;
    try {
      const events = await this.simulate(variant.script);
      if (turn !== this.turn) return;
      theatre.load(new Episode(lesson, variant.script, events, variant === own));
      // The comparison shows the moment of the answer, which can come before the nodes return.
      const { cues } = theatre.episode, answer = lesson.nodes && cues.find((c) => c.moment === 'last verdict');
      if (step === 'compare') theatre.seek((answer ?? cues.at(-1)).t);
      else if (step !== 'predict') theatre.toggle();
      theatre.holds = step === 'run' && this.presented;
      if (theatre.holds && theatre.cue) theatre.seek(theatre.t);
    } catch (e) {
      if (turn === this.turn) theatre.wait(`This lesson cannot run: ${e.message}`);
    }
  }

  // playOn simulates the sandbox's script, and plays its run from the present on.
  async playOn() {
    const { theatre, sandbox: { script } } = this, turn = this.turn = {};
    theatre.playing = false;
    try {
      const events = await this.simulate(script);
      if (turn !== this.turn) return;
      if (events.at(-1).verdict === 'fail') throw new Error(events.at(-1).text);
      const episode = new Episode({ show: 'free', cues: [] }, script, events, false);
      episode.cues = remarks(episode, (state) => lenses.free.observer({ state }));
      theatre.load(episode, theatre.episode ? theatre.t : episode.from + this.begins);
      theatre.toggle();
    } catch (e) {
      if (turn === this.turn) theatre.wait(`This cluster cannot run: ${e.message}`);
    }
  }

  ended() {
    if (this.step === 'run') this.go('compare');
    else if (this.sandbox?.extend()) this.playOn();
    else if (this.sandbox) this.stage();
  }

  // onward goes to the next or the previous step, if it is open. After the last step comes the next lesson.
  onward(by) {
    const step = this.step === 'watch' ? 'change' : this.number && this.steps[this.steps.indexOf(this.step) + by];
    if (step && !this.at('steps').querySelector(`[data-go="${step}"]`).disabled) this.go(step);
    else if (!step && this.number + by >= 0 && this.number + by <= this.lessons.length) this.open(this.number + by);
  }

  link() {
    const { lesson, variant } = this;
    this.at('in-lab').href = `#script=${lesson.name}&variant=${lesson.variants.indexOf(variant) + 1}`;
  }

  compare() {
    const { at, lesson, guess } = this, { said, measured, values, outcome } = judge(lesson, guess);
    setText(at('said'), said);
    setText(at('measured'), this.step === 'run' ? '?' : measured);
    setText(at('outcome'), outcomes[outcome]);
    at('outcome').dataset.is = outcome;
    at('strip').replaceChildren(strip(lesson.measures[0], values, kindOf(lesson) === 'number' ? guess : null));
  }

  change(control, value) {
    const wanted = String(this.variant.values.with(control, value));
    this.variant = this.lesson.variants.find((v) => String(v.values) === wanted);
    this.link();
    if (this.step === 'change') this.drawPlots(); else this.stage();
    this.moved();
  }

  drawPlots() {
    const { at, lesson, variant } = this;
    at('plots').replaceChildren(...plots(lesson, variant, at('plots').clientWidth / colours().size));
    setText(at('runs'), `Means of ${variant.answers[lesson.measures[0]].length} simulated runs.` +
      (at('plots').querySelector('svg') ? ' Bands show their range.' : ''));
  }

  // list shows all lessons in the contents, and those of the current part as numbers at the top.
  list() {
    const buttons = (further, titled) => this.lessons.flatMap((lesson, i) => {
      if (lesson.further !== further) return [];
      const done = this.progress.of(lesson) !== null, name = `${i + 1}. ${lesson.title}`;
      const button = make('button', done ? 'done' : '', titled ? name : String(i + 1));
      button.title = button.ariaLabel = done ? `${name} (finished)` : name;
      button.onclick = () => this.open(i + 1);
      setAttribute(button, 'aria-current', lesson === this.lesson ? 'page' : null);
      return [button];
    });
    this.at('numbers').replaceChildren(...buttons(this.lesson.further, false));
    this.at('path').replaceChildren(...buttons(false, true));
    this.at('further').replaceChildren(...buttons(true, true));
    setHidden(this.at('not-kept'), this.progress.kept);
  }

  // keys returns what keys do now. Presenters' remote controls send PageUp and PageDown.
  get keys() {
    if (this.at('contents').open) return {};
    const { theatre } = this, cued = this.step === 'run';
    const back = () => { if (!(cued && theatre.back())) this.onward(-1); };
    const forth = () => {
      this.presented = true; // from now on runs wait at each cue
      if (cued) theatre.forth(); else this.onward(1);
    };
    const toggle = this.step === 'predict' ? undefined : () => { this.presented = false; theatre.toggle(); };
    return { ' ': toggle, ArrowLeft: back, PageUp: back, ArrowRight: forth, PageDown: forth };
  }
}

// choice returns radio buttons for the values of a control.
function choice({ label, values }, name, checked, chosen) {
  const set = make('fieldset', 'choice');
  set.append(make('legend', '', /^node\d/.test(label) ? label : capital(label)), ...values.map((value) => {
    const input = Object.assign(make('input'), { type: 'radio', name, value, checked: value === checked });
    input.onchange = () => chosen(value);
    const option = make('label');
    option.append(input, value);
    return option;
  }));
  return set;
}
