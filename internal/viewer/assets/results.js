import { caseTitle, counted, range, sinceRestart, tenths } from './words.js';

const columns = [
  ['case', (r) => r.case], ['title', (r) => r.title], ['began', (r) => r.began], ['protocol', (r) => r.protocol],
  ['nodes', (r) => r.nodes], ['victims', (r) => (r.victims ?? []).join(' ')], ['seconds', (r) => r.seconds],
  ['bound_s', (r) => r.settings?.bound_s], ['expected_s', (r) => r.expected_s], ['authors_s', (r) => r.authors_s],
  ['first_suspicion_s', (r) => r.first_suspicion_s], ['verdict_s', (r) => r.verdict_s],
  ['unanimous_s', (r) => r.unanimous_s], ['messages', (r) => r.messages], ['bytes', (r) => r.bytes],
  ['false_failures', (r) => r.false_failures], ['false_suspicions', (r) => r.false_suspicions],
  ['disputed', (r) => (r.disputed ?? []).length], ['deaf', (r) => r.deaf], ['seed', (r) => r.seed],
];

// toCSV formats results as CSV (RFC 4180). It puts an apostrophe before cells that a spreadsheet
// would evaluate as formulas.
export function toCSV(results) {
  const cell = (v) => {
    let text = v === null || v === undefined ? '' : String(v);
    if (typeof v === 'string' && /^[=+\-@\t\r]/.test(text)) text = `'${text}`;
    return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  };
  const titles = new Set(results.flatMap((r) => Object.keys(r.measures ?? {})));
  const all = [...columns, ...[...titles].map((title) => [title, (r) => r.measures?.[title]])];
  if (results.some((r) => r.detection)) all.push(['detection_s', (r) => r.detection?.took.toFixed(6)]);
  return [all.map(([name]) => name), ...results.map((r) => all.map(([, value]) => value(r)))]
    .map((row) => row.map(cell).join(',')).join('\r\n') + '\r\n';
}

// resultText describes a result: how long it took, what was measured, and the rest.
export function resultText(r) {
  const time = (v, text) => Number.isFinite(v) ? [text(`${tenths(v)} s`)] : [];
  const number = (v, one) => Number.isFinite(v) ? [counted(v, one)] : [];
  const back = sinceRestart(r), { detection } = r;
  // The result's own times count from the start of the case, which may include any wait for the user.
  const took = detection?.took ?? r.seconds, suspected = (r.first_suspicion_s ?? NaN) - (detection?.at ?? 0);
  const differs = Math.abs(back ? r.verdict_s : r.seconds - took) >= 0.1;
  const title = caseTitle(r.case) + (r.victim_names ? ` (${r.victim_names})` : '');
  return {
    took: back ? back.text : Number.isFinite(took) ? `${tenths(took)} s` : '–',
    what: [title, ...number(r.nodes, 'node'), r.protocol].filter(Boolean).join(', '),
    rest: [
      ...back ? ['since the monitor noticed the return'] : detection ? [`since the ${detection.from}`] : [],
      ...time(r.expected_s ?? r.settings?.bound_s, (t) => `at most ${t} expected`),
      ...back?.late ? ['the news had spread before the test case began'] : [],
      ...differs ? time(r.seconds, (t) => `the test case ran for ${t}`) : [],
      ...time(r.authors_s, (t) => `the original took ${t}`),
      ...time(suspected, (t) => t.startsWith('−') ?
        `first suspicion ${t.slice(1)} before the ${detection?.from ?? 'start'}` : `first suspicion after ${t}`),
      ...number(r.messages, 'message'), ...number(r.false_failures, 'false failure'),
    ].join(' · '),
  };
}

// Past keeps the results of all clusters that the page has shown. It adds to each result the time
// that the original's authors recorded.
export class Past {
  constructor(authors) {
    this.authors = authors;
    this.runs = new Map(); // {results, whole} by the key of the run, in order
  }

  // all returns the results, each with the measures of its whole run. A run that has only measures gives one result.
  get all() {
    return [...this.runs.values()].flatMap(({ results, whole }) =>
      whole && !results.length ? [whole] : results.map((result) => ({ ...whole, ...result })));
  }

  // note adds the new results in the state of the current run, which has this key.
  note(key, state) {
    const { run, results, end, n } = state;
    if (!this.runs.has(key)) this.runs.set(key, { results: [], whole: null });
    const known = this.current = this.runs.get(key);
    known.results.push(...results.slice(known.results.length).map((ended) => this.beside(state, ended)));
    if (!end?.measures.length) return;
    const measures = Object.fromEntries(end.measures.map((m) => [m.title, Number(m.value)]));
    known.whole = { protocol: run.protocol, nodes: n, seed: run.seed, measures };
  }

  // earlier returns the results of all clusters except the current one, latest first.
  get earlier() {
    return [...this.runs.values()].flatMap((run) => run === this.current ? [] : run.results)
      .map((result, key) => ({ key, result })).reverse();
  }

  // beside adds the victims' names, and the time that the authors recorded, scaled to the speed of the run.
  beside(state, { result, detection }) {
    const { run, nodes } = state;
    const names = range(state, nodes.flatMap(({ address }, i) => result.victims?.includes(address) ? [i] : []));
    const protocol = result.protocol || run.protocol;
    const r = this.authors.find((a) => a.protocol === protocol && a.case === result.case && a.nodes === result.nodes);
    const authors = result.authors_s ?? (r ? r.seconds / (run.speed || 1) : undefined);
    return { ...result, protocol, authors_s: authors, victim_names: names, ...detection && { detection } };
  }
}

export function download(name, type, text) {
  const a = document.createElement('a');
  a.href = URL.createObjectURL(new Blob([text], { type }));
  a.download = name;
  a.click();
  setTimeout(() => URL.revokeObjectURL(a.href), 10_000);
}
