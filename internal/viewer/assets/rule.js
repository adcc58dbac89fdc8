// @ts-check
// This module reads a rule of suspicion. A rule is arithmetic, and is never run as JavaScript. So it cannot loop,
// and it reaches nothing but its two inputs.
import { deviation, mean } from './phi.js';

/**
 * @typedef {'number' | 'list' | 'condition'} Kind
 * @typedef {{kind: Kind, timed: boolean, of: (silence: number, gaps: number[]) => any}} Term
 *   A term is timed if it depends on the silence.
 * @typedef {[takes: Kind[], gives: Kind, apply: (...values: any[]) => any]} Operation
 */

const longest = 1000; // characters of a rule

/** @type {Kind[]} */
const numbers = ['number', 'number'];

/** @type {Record<string, Operation>[]} The operators, from the weakest binding to the strongest. */
const levels = [
  { or: [['condition', 'condition'], 'condition', (a, b) => a || b] },
  { and: [['condition', 'condition'], 'condition', (a, b) => a && b] },
  {
    '>': [numbers, 'condition', (a, b) => a > b], '>=': [numbers, 'condition', (a, b) => a >= b],
    '<': [numbers, 'condition', (a, b) => a < b], '<=': [numbers, 'condition', (a, b) => a <= b],
  },
  { '+': [numbers, 'number', (a, b) => a + b], '-': [numbers, 'number', (a, b) => a - b] },
  { '*': [numbers, 'number', (a, b) => a * b], '/': [numbers, 'number', (a, b) => a / b] },
];

/** @param {number[]} list */
function median(list) {
  const sorted = list.slice().sort((a, b) => a - b);
  return (sorted[(list.length - 1) >> 1] + sorted[list.length >> 1]) / 2;
}

/** @type {Record<string, Operation[]>} Each function has one or two forms. */
const calls = {
  mean: [[['list'], 'number', mean]],
  deviation: [[['list'], 'number', deviation]],
  median: [[['list'], 'number', median]],
  min: [[['list'], 'number', (list) => Math.min(...list)], [numbers, 'number', Math.min]],
  max: [[['list'], 'number', (list) => Math.max(...list)], [numbers, 'number', Math.max]],
  last: [[['list', 'number'], 'list', (list, n) => list.slice(-Math.max(1, n))]],
};
const functions = new Map(Object.entries(calls));

/**
 * combine returns the term that applies an operation. The term remembers its last value, so a name that is used
 * many times is calculated once.
 * @param {string} name
 * @param {Operation[]} forms
 * @param {Term[]} parts
 * @returns {Term}
 */
function combine(name, forms, parts) {
  const kinds = parts.map((p) => p.kind), form = forms.find(([takes]) => String(takes) === String(kinds));
  const said = (/** @type {Kind[]} */ list) => `a ${list.join(' and a ')}`;
  if (!form) throw new Error(`“${name}” got ${said(kinds)}: want ${forms.map(([takes]) => said(takes)).join(', or ')}`);
  const [, kind, apply] = form, timed = parts.some((p) => p.timed);
  if (timed && kind === 'list') throw new Error(`“${name}” got a length that depends on silence: want a fixed one`);
  /** @type {{silence: number, gaps?: number[], value?: any}} */
  let last = { silence: 0 };
  return {
    kind, timed,
    of(silence, gaps) {
      if (gaps === last.gaps && (!timed || silence === last.silence)) return last.value;
      last = { silence, gaps, value: apply(...parts.map((p) => p.of(silence, gaps))) };
      if (kind === 'number' && !Number.isFinite(last.value)) throw new Error(`“${name}” gives no number: is it 1 / 0?`);
      return last.value;
    },
  };
}

/**
 * readTerm returns the term that the words make up.
 * @param {string[]} words
 * @param {Map<string, Term>} names
 */
function readTerm(words, names) {
  const unexpected = (/** @type {string} */ want) =>
    new Error(`${words.length ? `found “${words[0]}”` : 'the line ends'}: want ${want}`);
  const take = (/** @type {string} */ word) => words[0] === word && words.shift();
  const closed = (/** @type {Term} */ term) => {
    if (!take(')')) throw unexpected('“)”');
    return term;
  };
  /** @returns {Term} */
  function single() {
    if (take('(')) return closed(chain(0));
    if (take('-')) return combine('-', [[['number'], 'number', (a) => -a]], [single()]);
    if (take('not')) return combine('not', [[['condition'], 'condition', (a) => !a]], [chain(2)]);
    const [word] = words, value = Number(word), forms = functions.get(word), named = names.get(word);
    if (!forms && !named && !Number.isFinite(value)) {
      throw unexpected(`a number, or one of ${[...names.keys(), ...functions.keys()].join(', ')}`);
    }
    words.shift();
    if (!forms) return named || { kind: 'number', timed: false, of: () => value };
    if (!take('(')) throw unexpected(`“(” after ${word}`);
    const parts = [chain(0)];
    while (take(',')) parts.push(chain(0));
    return closed(combine(word, forms, parts));
  }
  /** @type {(level: number) => Term} */
  function chain(level) {
    if (level === levels.length) return single();
    let term = chain(level + 1);
    while (Object.keys(levels[level]).includes(words[0])) {
      const [name] = words.splice(0, 1);
      term = combine(name, [levels[level][name]], [term, chain(level + 1)]);
    }
    return term;
  }
  const term = chain(0);
  if (words.length) throw unexpected('an operator, such as > or *');
  return term;
}

/** @type {Record<string, string>} */
const spellings = { '&&': 'and', '||': 'or', '×': '*', '−': '-', '≥': '>=', '≤': '<=' };

/**
 * readRule returns a function that says whether a node is suspected. It throws an error for a wrong rule, and so
 * may that function.
 * @param {string} text
 * @returns {(silence: number, gaps: number[]) => boolean}
 */
export function readRule(text) {
  if (text.length > longest) throw new Error(`The rule has ${text.length} characters: want ${longest} at most`);
  /** @type {Map<string, Term>} */
  const names = new Map([
    ['silence', { kind: 'number', timed: true, of: (silence) => silence }],
    ['gaps', { kind: 'list', timed: false, of: (_, gaps) => gaps }],
  ]);
  /** @type {Term | undefined} */
  let rule;
  for (const [i, line] of text.toLowerCase().split('\n').entries()) {
    const words = (line.replace(/(#|\/\/).*/, '').replace(/;\s*$/, '')
      .match(/\d+,\d+(?![\d.])|\d*\.?\d+|\w+|[<>]=|&&|\|\||\S/g) || [])
      .map((word) => Object.keys(spellings).includes(word) ? spellings[word] : word);
    if (!words.length) continue;
    try {
      if (words.some((word) => ['while', 'for', 'do'].includes(word))) {
        throw new Error('a loop might never end: want arithmetic, which the page repeats for each moment');
      }
      const [, whole, part] = words.map((word) => /^(\d+),(\d+)$/.exec(word)).find(Boolean) || [];
      if (whole) {
        throw new Error(`is “${whole},${part}” one number or two? Write “${whole}.${part}” or “${whole}, ${part}”`);
      }
      if (rule) throw new Error('the condition has come already: want it in the last line');
      if (words[1] === '=' && /^[a-z]/.test(words[0])) names.set(words[0], readTerm(words.slice(2), names));
      else rule = readTerm(words, names);
    } catch (e) {
      throw new Error(`Line ${i + 1}: ${e instanceof Error ? e.message : e}`);
    }
  }
  if (!rule || rule.kind !== 'condition') throw new Error('The last line must be a condition, such as silence > 3');
  return rule.of;
}
