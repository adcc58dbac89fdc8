// A prediction is a number, a sorted list of nodes' names, or the name of a variant, as the lesson asks.
import { amount, mean, unitOf } from './plots.js';
import { listed } from './words.js';

export const kindOf = (lesson) => Number(lesson.predict) ? 'number' : lesson.predict;

// readNumber returns the number in a text, with a decimal point or comma. It returns NaN for any other text.
export const readNumber = (text) =>
  /^\s*(\d+[.,]?\d*|[.,]\d+)\s*$/.test(text) ? Number(text.replace(',', '.')) : NaN;

// writeGuess and readGuess convert between a prediction and its text in an address.
export const writeGuess = (guess) => String(guess) || 'none';
export const readGuess = (lesson, text) =>
  ({ number: readNumber(text), nodes: text.match(/node\d+/g)?.sort() ?? [], highest: text })[kindOf(lesson)];

export const namesOf = (nodes) => nodes.length ? listed(nodes, Infinity) : 'none';

// valid reports whether a value is a prediction for the lesson.
export function valid(lesson, guess) {
  switch (kindOf(lesson)) {
    case 'nodes': return Array.isArray(guess);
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
  if (lesson.predict === 'nodes') return exactly(namesOf(guess), namesOf(lesson.nodes), values);
  const slack = /^(s$|%)/.test(unitOf(measure)) ? Math.max(1, value / 10) : 0;
  const possible = guess >= Math.min(...values) && guess <= Math.max(...values);
  const outcome = Math.abs(guess - value) <= slack ? 'right' : possible ? 'possible' : 'wrong';
  return { said: amount(guess, measure), measured: amount(value, measure), values, outcome };
}

// Progress keeps a prediction for each lesson in the browser, under a key. If the browser refuses that, they
// last until the page is closed, and `kept` is false.
export class Progress {
  constructor(key) {
    this.key = key;
    this.guesses = {};
    this.change(() => {});
  }

  /**
   * read returns what is stored now, because another tab may have added to it.
   * @returns {Record<string, unknown>}
   */
  read() {
    try {
      this.guesses = { ...JSON.parse(localStorage.getItem(this.key)) };
    } catch { /* unreadable progress is replaced */ }
    return this.guesses;
  }

  // change applies an edit to what is stored now.
  change(edit) {
    this.read();
    edit();
    try {
      localStorage.setItem(this.key, JSON.stringify(this.guesses));
      this.kept = true;
    } catch {
      this.kept = false;
    }
  }

  // of returns a lesson's prediction, or null.
  of(lesson) { return valid(lesson, this.guesses[lesson.name]) ? this.guesses[lesson.name] : null; }

  keep(lesson, guess) { this.change(() => { this.guesses[lesson.name] = guess; }); }

  /** @param {(name: string) => boolean} spare says which entries stay */
  forget(spare = () => false) {
    this.change(() => {
      this.guesses = Object.fromEntries(Object.entries(this.guesses).filter(([name]) => spare(name)));
    });
  }
}
