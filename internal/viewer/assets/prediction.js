// A prediction is a number, a sorted list of nodes' names, or the name of a variant, as the lesson asks.
import { amount, mean, unitOf } from './plots.js';
import { listed } from './words.js';

export const kindOf = (lesson) => Number(lesson.predict) ? 'number' : lesson.predict;

// valid reports whether a value is a prediction for the lesson.
export function valid(lesson, guess) {
  switch (kindOf(lesson)) {
    case 'nodes': return Array.isArray(guess) && guess.length > 0;
    case 'highest': return lesson.controls[0].values.includes(guess);
    default: return Number.isFinite(guess) && guess >= 0 && guess <= Number(lesson.predict);
  }
}

// judge compares a prediction with the answers. It returns both as texts, the values of many runs, and
// the outcome: right, possible (in other runs) or wrong. Times and shares may be off by a tenth, or by 1.
export function judge(lesson, guess) {
  const [measure] = lesson.measures;
  const exactly = (said, measured, values) =>
    ({ said, measured, values, outcome: said === measured ? 'right' : 'wrong' });
  if (lesson.predict === 'highest') {
    const top = lesson.variants.reduce((a, b) => mean(b.answers[measure]) > mean(a.answers[measure]) ? b : a);
    return exactly(guess, top.values[0], top.answers[measure]);
  }
  const values = lesson.variants[lesson.played].answers[measure], [value] = values;
  if (lesson.predict === 'nodes') return exactly(listed(guess, Infinity), listed(lesson.nodes, Infinity), values);
  const slack = /^(s$|%)/.test(unitOf(measure)) ? Math.max(1, value / 10) : 0;
  const possible = guess >= Math.min(...values) && guess <= Math.max(...values);
  const outcome = Math.abs(guess - value) <= slack ? 'right' : possible ? 'possible' : 'wrong';
  return { said: amount(guess, measure), measured: amount(value, measure), values, outcome };
}

const key = 'gossiprpc course';

// Progress keeps the predictions of finished lessons in the browser. If the browser refuses that, they
// last until the page is closed, and `kept` is false.
export class Progress {
  constructor() {
    this.guesses = {};
    this.change(() => {});
  }

  // change applies an edit to what is stored now, because another tab may have added to it.
  change(edit) {
    try {
      this.guesses = { ...JSON.parse(localStorage.getItem(key)) };
    } catch { /* unreadable progress is replaced */ }
    edit();
    try {
      localStorage.setItem(key, JSON.stringify(this.guesses));
      this.kept = true;
    } catch {
      this.kept = false;
    }
  }

  // of returns the prediction with which a lesson was finished, or null.
  of(lesson) { return valid(lesson, this.guesses[lesson.name]) ? this.guesses[lesson.name] : null; }

  finish(lesson, guess) { this.change(() => { this.guesses[lesson.name] = guess; }); }

  forget() { this.change(() => { this.guesses = {}; }); }
}
