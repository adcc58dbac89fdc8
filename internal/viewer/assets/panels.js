import { Controls } from './controls.js';
import { make, patchList, setAttribute, setHidden, setText } from './dom.js';
import { caseTitle, condition, describe, instant, question, rule, seconds, tableRow, trouble, truth } from './words.js';
import { silentNodes } from './outages.js';
import { download, Past, resultText, toCSV } from './results.js';
import { returns } from './revival.js';
import { Up } from './state.js';
import { explain } from './why.js';

const logLines = 150;

// interesting returns the node to show by default, or -1 if there is none. In case 3 it is the node that is back.
// Otherwise the first choice is the last node that died and is not declared failed yet. The next choices are a node
// that is cut off, a silent node, the last node that was declared failed, and the node that is closest to a verdict.
function interesting(state) {
  const [back] = returns(state);
  if (back) return back.node;
  const latest = (nodes, at) => nodes.reduce((best, i) => best < 0 || at[i] > at[best] ? i : best, -1);
  const fallen = latest(state.order.filter((i) => state.fate[i] !== Up && !state.failed[i]), state.fateAt);
  const cut = state.order.filter((i) => state.cutOff(i) && !state.failed[i]);
  if (fallen >= 0) return fallen;
  if (cut.length) return cut.reduce((best, i) => state.share(i) > state.share(best) ? i : best);
  const found = latest(state.order.filter((i) => state.failed[i]), state.verdictAt);
  return silentNodes(state)[0] ?? (found >= 0 ? found : state.nearest());
}

// Panels are why, cases, log, table and lab. At most one of them is open, beside the figures.
export class Panels {
  constructor(view, lab, authors) {
    this.view = view;
    this.past = new Past(authors);
    const root = view.root;
    this.tabs = [...root.querySelectorAll('[data-tab]')];
    this.pages = new Map([...root.querySelectorAll('[data-panel]')].map((p) => [p.dataset.panel, p]));
    this.controls = lab ? new Controls(view, lab) : null;
    const bar = view.at('tabs');
    for (const tab of this.tabs) {
      if (tab.dataset.tab === 'lab') tab.hidden = !lab;
      tab.onclick = () => this.toggle(tab.dataset.tab);
    }
    bar.addEventListener('keydown', (e) => {
      const step = { ArrowRight: 1, ArrowLeft: -1 }[e.key];
      if (!step) return;
      const there = this.tabs.filter((t) => !t.hidden);
      const next = there[(there.indexOf(document.activeElement) + step + there.length) % there.length];
      this.show(next.dataset.tab);
      next.focus();
      e.preventDefault();
      e.stopPropagation();
    });
    view.at('csv').onclick = () => download('results.csv', 'text/csv', toCSV(this.results()));
    view.at('json').onclick = () =>
      download('results.json', 'application/json', JSON.stringify(this.results(), null, 2));
    view.at('addresses').onchange = (e) => this.showAddresses(e.target.checked);
    view.at('close').onclick = () => this.show('none');
    this.show('none');
  }

  /** @param {boolean} on */
  showAddresses(on) {
    this.view.at('addresses').checked = on;
    setAttribute(this.view.root.querySelector('table.nodes'), 'data-addresses', on ? '' : null);
  }

  results() { return this.past.all; }

  // show opens a panel, or closes the open one if the name is none.
  show(name) {
    const wanted = this.tabs.find((t) => t.dataset.tab === name && !t.hidden), side = this.view.at('side');
    if (!wanted && name !== 'none') return;
    if (!wanted && side.contains(document.activeElement)) this.tabs.find((t) => t.dataset.tab === this.shown).focus();
    this.shown = name;
    for (const tab of this.tabs) setAttribute(tab, 'aria-expanded', tab === wanted);
    for (const [key, page] of this.pages) setHidden(page, key !== name);
    setHidden(side, !wanted);
    setText(this.view.at('panel-name'), wanted?.textContent ?? '');
    this.view.dirty = true;
  }

  // toggle opens a panel and scrolls to it, or closes it if it is open.
  toggle(name) {
    this.show(this.shown === name ? 'none' : name);
    if (this.shown === name) this.view.at('side').scrollIntoView({ block: 'nearest' });
  }

  patch(state, t) {
    const printing = matchMedia('print').matches;
    const on = (name) => printing || this.shown === name;
    if (on('node')) this.patchNode(state, t);
    if (on('cases')) this.patchCases(state, t);
    if (on('log')) this.patchLog(t);
    if (on('table')) this.patchTable(state, t);
  }

  patchNode(state, t) {
    const at = this.view.at;
    const chosen = this.view.chosen.at(-1);
    const node = chosen ?? interesting(state);
    if (node < 0 || !state.nodes[node]) {
      setText(at('node-name'), 'No node is about to be declared failed');
      setText(at('node-facts'), '');
      setText(at('node-head'),
        `${rule(state.run)} Select a node in the picture, the matrix or the timeline to read what is known of it.`);
      patchList(at('node-parts'), [], (x) => x, () => null);
      return;
    }
    const { head, parts } = explain(this.view.history, state, node, t);
    const isBack = returns(state).some((back) => back.node === node);
    setText(at('node-name'), isBack ? `Who knows that ${state.name(node)} is back?` : question(state, node));
    setText(at('node-facts'), [
      state.nodes[node].address, state.nodes[node].life > 1 ? `incarnation ${state.nodes[node].life}` : '',
      state.machines.filter((m) => m.nodes.includes(node)).map((m) => `on ${m.name}`).join(),
      state.isPython(node) ? 'Python node' : '', trouble(state, node), truth(state, node),
      chosen === undefined ? 'shown because no node is selected' : '',
    ].filter(Boolean).join(' · '));
    setText(at('node-head'), head);
    patchList(at('node-parts'), parts, (p) => p.title, (p) => {
      const section = make('section');
      section.append(make('h4', '', p.title), make('ul', 'chain'));
      return section;
    }, (section, p) => this.patchLines(section.lastChild, p.lines));
  }

  patchLines(list, lines) {
    patchList(list, lines, (l) => l.key, (l) => {
      const li = make('li');
      const text = make(l.node === undefined ? 'span' : 'button', 'text');
      if (l.node !== undefined) {
        text.type = 'button';
        text.onclick = (e) => this.view.choose(this.view, l.node, e.shiftKey);
      }
      li.append(text, make('span', 'detail'));
      return li;
    }, (li, l) => {
      setText(li.firstChild, l.text);
      setText(li.lastChild, l.detail ?? '');
    });
  }

  patchCases(state, t) {
    const at = this.view.at;
    const test = state.testcase;
    const took = test && state.timed(test.since) ? ` for ${seconds(Math.max(0, t - test.since))}` : '';
    setText(at('case-now'), test ? `The monitor has been measuring ${caseTitle(test.n)}${took}. ` +
      (test.waiting ? `Status: ${this.view.shorten(test.waiting)}` : '') :
      state.results.length || this.view.history.head.end?.measures.length ? '' :
        state.run?.messages === false ? 'Nothing is being measured. The results are in the monitor’s results.txt.' :
        'Nothing has been measured yet. To begin, type a test case’s number at the monitor’s menu.');
    const list = (key, items) => patchList(at(key), items, (e) => e.key, () => {
      const li = make('li');
      li.append(make('b'), make('span'), make('span', 'detail'));
      return li;
    }, (li, { result }) => {
      const { took, what, rest } = resultText(result);
      [took, what, rest].forEach((text, x) => setText(li.children[x], text));
    });
    const now = state.results.map((ended, key) => ({ key, result: this.past.beside(state, ended) }));
    list('results', now.reverse());
    this.patchMeasures();
    const { earlier } = this.past;
    setHidden(at('earlier-part'), earlier.length === 0);
    list('earlier', earlier);
    setHidden(at('about-cases'), now.length + earlier.length === 0);
    const none = this.results().length === 0;
    at('csv').disabled = at('json').disabled = none;
  }

  // patchMeasures shows the measures of a run that has ended, at whatever time the page stands.
  patchMeasures() {
    const measures = this.view.history.head.end?.measures ?? [];
    setHidden(this.view.at('measures-part'), measures.length === 0);
    patchList(this.view.at('measures'), measures, (m) => m.title, () => {
      const li = make('li');
      li.append(make('span'), make('b'));
      return li;
    }, (li, m) => [m.title, m.value].forEach((text, x) => setText(li.children[x], text)));
  }

  patchLog(t) {
    const view = this.view;
    const entries = view.history.chronicle.entries;
    let end = entries.length;
    while (end > 0 && entries[end - 1].t > t) end--;
    const shown = entries.slice(Math.max(0, end - logLines), end);
    const list = view.at('log');
    const panel = this.pages.get('log');
    const atEnd = panel.scrollTop + panel.clientHeight >= panel.scrollHeight - 30;
    const before = list.childElementCount;
    patchList(list, shown, (e) => `${e.number} ${e.kind} ${e.node}`, (e) => {
      const li = make('li');
      li.dataset.kind = e.kind;
      if (e.kind === 'verdict' && e.event.failed) li.dataset.failed = '';
      const button = make('button', '', instant(e.t));
      button.type = 'button';
      button.title = 'Go to this moment';
      button.onclick = () => view.seek(e.t);
      const state = view.history.head;
      const text = e.kind !== 'suspicion' ? describe(e.event, state) :
        `first suspicion of ${state.name(e.node)}, by ${state.name(e.event.by)}`;
      li.append(button, make('span', '', text));
      return li;
    });
    if (atEnd && list.childElementCount !== before) panel.scrollTop = panel.scrollHeight;
  }

  patchTable(state, t) {
    patchList(this.view.at('table'), state.order, (i) => i, (i) => {
      const tr = make('tr');
      const name = make('button');
      name.type = 'button';
      name.onclick = (e) => this.view.choose(this.view, i, e.shiftKey);
      const head = make('td');
      head.append(name);
      tr.append(head, make('td'), make('td'), make('td'), make('td'), make('td', 'address'));
      return tr;
    }, (tr, i) => {
      setText(tr.cells[0].firstChild, state.name(i));
      tableRow(state, i, t).forEach((text, k) => setText(tr.cells[k + 1], text));
      setAttribute(tr, 'data-is', condition(state, i));
      setAttribute(tr, 'aria-selected', this.view.chosen.includes(i));
    });
  }
}
