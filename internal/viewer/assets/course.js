import { colours } from './colours.js';
import { make, setAttribute, setHidden, setText } from './dom.js';
import { Episode } from './episode.js';
import { plots, strip, unitOf } from './plots.js';
import { judge, kindOf, Progress, valid } from './prediction.js';
import { setProse } from './prose.js';
import { scriptRunner } from './source.js';
import { Theatre } from './theatre.js';
import { capital, listed } from './words.js';

const outcomes = {
  right: 'Well predicted', possible: 'Other runs come out like that', wrong: 'It came out differently',
};

// Course leads through the lessons. Each has the steps predict, run, compare and change. From change,
// the step watch plays a variant. The attribute data-in lists the steps in which an element is shown.
export class Course {
  // worker is the address of the simulator. moved is called when another lesson opens.
  constructor(lessons, worker, moved) {
    this.lessons = lessons;
    this.moved = moved;
    this.simulate = scriptRunner(worker);
    this.progress = new Progress();
    this.root = document.getElementById('course');
    const at = this.at = (key) => this.root.querySelector(`[data-part="${key}"]`);
    this.theatre = new Theatre(at, {
      pick: (name) => this.pick(name), ended: () => { if (this.step === 'run') this.go('compare'); },
    });
    for (const button of this.root.querySelectorAll('[data-go]')) button.onclick = () => this.go(button.dataset.go);
    at('form').onsubmit = (e) => { e.preventDefault(); this.go('run'); };
    const number = at('number'), slider = at('slider');
    number.oninput = () => { slider.value = number.value || 0; this.predict(number.valueAsNumber); };
    slider.oninput = () => { number.value = slider.value; this.predict(slider.valueAsNumber); };
    at('picture').onkeydown = (e) => { if (e.key === 'Enter') at('start').click(); }; // as in a form
    at('onward').onclick = () => this.open(this.number + 1);
    at('all').onclick = () => at('contents').showModal();
    at('close').onclick = () => at('contents').close();
    at('forget').onclick = () => { this.progress.forget(); this.open(1); };
    addEventListener('resize', () => { if (this.step === 'change') this.drawPlots(); });
  }

  // open begins a lesson. Without a number it is the first one that is not finished.
  open(number = Math.max(0, this.lessons.findIndex((l) => this.progress.of(l) === null)) + 1) {
    const { at } = this, lesson = this.lessons[number - 1];
    Object.assign(this, { number, lesson, variant: lesson.variants[lesson.played], guess: this.progress.of(lesson) });
    at('contents').close();
    setText(at('place'), `${lesson.further ? 'Further · ' : ''}Lesson ${number}`);
    setText(at('title'), lesson.title);
    for (const part of ['intro', 'question', 'reason', 'more']) setProse(at(part), lesson[part]);
    setHidden(at('onward'), number === this.lessons.length);
    at('in-lab').href = `#script=${lesson.name}`;
    this.makeForm();
    at('controls').replaceChildren(...lesson.controls.map((control, i) =>
      choice(control, `control${i}`, this.variant.values[i], (value) => this.change(i, value))));
    this.go('predict');
    this.moved();
  }

  makeForm() {
    const { at, lesson, guess } = this, kind = kindOf(lesson);
    for (const part of this.root.querySelectorAll('[data-kind]')) setHidden(part, part.dataset.kind !== kind);
    at('number').max = at('slider').max = lesson.predict;
    at('number').value = kind === 'number' ? guess ?? '' : '';
    at('slider').value = at('number').value || 0;
    setText(at('unit'), unitOf(lesson.measures[0]).split(' ')[0]);
    at('choices').replaceChildren(choice(lesson.controls[0], 'guess', guess, (value) => this.predict(value)));
  }

  pick(name) {
    const { picked } = this.theatre;
    if (picked) this.predict(picked.includes(name) ? picked.filter((n) => n !== name) : [...picked, name].sort());
  }

  // predict notes a prediction, and offers the steps that it opens.
  predict(guess) {
    const { at, lesson, theatre } = this, kind = kindOf(lesson), ready = valid(lesson, guess);
    this.guess = guess;
    theatre.picked = kind === 'nodes' && this.step === 'predict' ? guess ?? [] : null;
    theatre.draw();
    setText(at('hint'), {
      nodes: ready && kind === 'nodes' ? `You picked ${listed(guess, Infinity)}.` : 'Click nodes in the ring.',
      number: ready ? '' : `Guess a number from 0 to ${lesson.predict}.`,
      highest: ready ? '' : 'Choose one.',
    }[kind]);
    at('start').disabled = !ready;
    const finished = ready && String(this.progress.of(lesson)) === String(guess);
    for (const button of at('steps').children) {
      button.disabled = !({ predict: true, run: ready }[button.dataset.go] ?? finished);
      setAttribute(button, 'aria-current', button.dataset.go === this.step.replace('watch', 'change') ? 'step' : null);
    }
  }

  go(step) {
    const { at, lesson, guess } = this;
    this.step = this.root.dataset.step = step;
    for (const el of this.root.querySelectorAll('[data-in]')) setHidden(el, !el.dataset.in.split(' ').includes(step));
    if (step === 'compare') this.progress.finish(lesson, guess);
    if (step !== 'predict') this.compare();
    if (step === 'change') this.drawPlots();
    this.predict(guess);
    this.list();
    this.stage();
    at(step === 'compare' ? 'outcome' : 'title').focus({ preventScroll: true });
    scrollTo(0, 0);
  }

  // stage simulates the run of the current step, and hands it to the theatre.
  async stage() {
    const { lesson, step, theatre } = this, turn = this.turn = {};
    const predicted = lesson.variants.find((v) => step !== 'predict' && v.values[0] === this.guess);
    const own = predicted ?? lesson.variants[lesson.played], variant = step === 'watch' ? this.variant : own;
    theatre.wait('The cluster is being simulated …');
    if (step === 'change') return;
    try {
      const events = await this.simulate(variant.script);
      if (turn !== this.turn) return;
      theatre.load(new Episode(lesson, variant.script, events, variant === own));
      // The comparison shows the moment of the answer, which can come before the nodes return.
      const { cues } = theatre.episode, answer = lesson.nodes && cues.find((c) => c.moment === 'last verdict');
      if (step === 'compare') theatre.seek((answer ?? cues.at(-1)).t);
      else if (step !== 'predict') theatre.toggle();
    } catch (e) {
      if (turn === this.turn) theatre.wait(`This lesson cannot run: ${e.message}`);
    }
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
    if (this.step === 'watch') this.stage(); else this.drawPlots();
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
    if (this.at('player').hidden || this.at('contents').open) return {};
    const back = () => this.theatre.step(-1), forth = () => this.theatre.step(1);
    return { ' ': () => this.theatre.toggle(), ArrowLeft: back, PageUp: back, ArrowRight: forth, PageDown: forth };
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
