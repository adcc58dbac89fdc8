import { send } from './acts.js';
import { longest } from './address.js';
import { ask } from './ask.js';
import { cases } from './cases.js';
import { make, setAttribute, setAttributes, setHidden, setText } from './dom.js';
import { Draft } from './draft.js';
import { enable } from './obstacles.js';

const limits = { fail: [0.1, 3600], delay: [0, 10_000], drift: [0, 100_000] };
const drawSeed = () => Math.floor(Math.random() * 2 ** 32);

// usualSettings returns the settings of a cluster with which the form begins.
export const usualSettings = () => Object.fromEntries(['speed', ...Object.keys(limits)].map((key) =>
  [key, Number(document.getElementById('controls').content.querySelector(`[data-at="${key}"]`).value)]));

/** @returns {HTMLButtonElement[]} a button for each test case */
const caseButtons = () => Object.entries(cases).map(([n, c]) => {
  const button = make('button', '', c.button);
  const about = `Start test case ${n}: the monitor measures how long it takes ${c.measures}.`;
  setAttributes(button, { type: 'button', 'data-do': 'menu', 'data-line': n, 'aria-description': about });
  return button;
});

// Controls is the panel with the actions of a lab on the whole cluster. Each button sends a request
// to the lab. Its effect arrives as events in the stream.
export class Controls {
  constructor(view, lab) {
    this.view = view;
    this.lab = lab;
    const panel = view.at('lab');
    panel.append(document.getElementById('controls').content.cloneNode(true));
    this.at = (key) => panel.querySelector(`[data-at="${key}"]`);
    this.form = panel.querySelector('form');
    this.form.addEventListener('submit', (e) => e.preventDefault());
    this.at('cases').prepend(...caseButtons());
    for (const button of this.form.querySelectorAll('[data-do]')) {
      if (lab.acts && !lab.acts.includes(button.dataset.do)) button.hidden = true;
      button.onclick = () => { if (!button.ariaDisabled) this.press(button); };
    }
    setHidden(this.at('loss-part'), Boolean(lab.acts && !lab.acts.includes('loss')));
    setHidden(this.at('script-part'), Boolean(lab.acts && !lab.acts.includes('script')));
    setHidden(this.at('new-part'), Boolean(lab.acts && !lab.acts.includes('new')));
    const scripts = lab.scripts ?? [];
    setHidden(this.at('scripts').parentElement, scripts.length === 0);
    for (const s of [{ name: '', text: '' }, ...scripts]) this.at('scripts').append(new Option(s.name));
    this.at('scripts').onchange = (e) => this.pick(e.target.value);
    this.at('script-part').ontoggle = ({ target }) => { if (target.open) target.scrollIntoView({ block: 'start' }); };
    this.draft = new Draft(this.at('script'), 'script');
    this.at('script').oninput = () => this.edited();
    this.at('original').onclick = () => this.discard();
    for (const p of lab.protocols ?? []) {
      this.at('protocol').append(new Option(p));
      this.at('other').append(new Option(p));
    }
    for (const more of panel.querySelectorAll('[data-setting]')) {
      setHidden(more, !lab.settings?.includes(more.dataset.setting));
    }
    setHidden(this.at('other-part'), !lab.journal?.usual.other);
    const fields = [...this.form.querySelectorAll('input, [data-at="new-part"] select')];
    this.blank = Object.fromEntries(fields.map((field) => [field.dataset.at, field.value]));
    setHidden(this.at('beside'), !lab.beside);
    if (lab.beside) this.at('beside').firstElementChild.href = lab.beside;
  }

  // offer shows or hides the acts that need a running cluster.
  offer(steerable) {
    setHidden(this.at('running'), !steerable);
    setHidden(this.at('not-running'), steerable);
    if (!steerable) return;
    for (const button of this.form.querySelectorAll('[data-do]')) enable(button, this.view.history.head, this.lab);
  }

  get picked() { return this.at('scripts').value; }

  // original returns the picked script as the list has it.
  get original() { return this.lab.scripts?.find((s) => s.name === this.picked) ?? { name: '', text: '' }; }

  get draftName() { return ['script', this.picked, this.original.variant].filter(Boolean).join(' '); }

  // applied returns the name of each field, with the value that it has if nothing was typed since the cluster began.
  get applied() {
    return Object.entries(this.blank).map(([key, value]) => [key, String(this.lab.journal?.settings[key] ?? value)]);
  }

  // pick selects a script by name. The editor gets the given text, or else the user's last version of the script.
  pick(name, text) {
    this.at('scripts').value = name;
    this.draft.open(this.draftName, this.original.text, text);
    if (this.at('script').value) this.at('script-part').open = true;
    this.offerOriginal();
  }

  // discard puts the list's script into the editor. It asks first if that deletes the saved script.
  async discard() {
    const { draft } = this, deletes = draft.saved !== draft.original && !draft.conflicts;
    if (deletes && !await ask(`Delete your saved version of “${this.picked}”?`, { delete: 'Delete it' })) return;
    draft.enter(draft.original);
  }

  edited() {
    const { value } = this.at('script');
    this.say(value.length > longest ?
      `This script is too long for a link, which holds ${longest.toLocaleString('en')} characters.` : '', true);
    this.offerOriginal();
  }

  offerOriginal() { setHidden(this.at('original'), !this.picked || this.at('script').value === this.original.text); }

  // address returns what has been typed and chosen, as values of an address.
  get address() {
    const { name, variant, text } = this.original, { value } = this.at('script');
    const typed = this.applied.flatMap(([key, old]) => this.at(key).value === old ? [] : [[key, this.at(key).value]]);
    return {
      script: name, variant, form: String(new URLSearchParams(typed)),
      draft: value === (this.lab.journal?.text ?? text) ? '' : value || '\n', // an address has no empty values
    };
  }

  // restore fills the form from the values of an address.
  restore({ script = '', text, draft, form }) {
    const typed = new URLSearchParams(form);
    for (const [key, value] of this.applied) this.at(key).value = typed.get(key) ?? value;
    this.pick(script, draft ?? text);
    if (this.picked !== script) this.say(`the lab has no script “${script}”`, true);
  }

  act(button) {
    const act = { do: button.dataset.do };
    switch (act.do) {
      case 'heal': case 'add': break;
      case 'loss': {
        const percent = this.number('share', 0, 100);
        act.share = percent / 100;
        break;
      }
      case 'menu': act.line = button.dataset.line; break;
      case 'script': act.text = this.at('script').value; break;
      case 'new':
        act.protocol = this.at('protocol').value;
        act.nodes = this.number('nodes', 2, 1000);
        act.speed = this.number('speed', 0.1, 50);
        if (this.at('seed').value.trim()) act.seed = this.number('seed', 0, 2 ** 53);
        if (this.lab.simulate) act.seed ??= drawSeed(); // for both
        if (!this.at('other-part').hidden) act.other = this.at('other').value;
        for (const s of this.lab.settings ?? []) act[s] = this.number(s, ...limits[s]);
        break;
    }
    return act;
  }

  number(key, low, high) {
    const input = this.at(key);
    const n = Number(input.value);
    const wrong = input.value.trim() === '' || !Number.isFinite(n) || n < low || n > high;
    setAttribute(input, 'aria-invalid', wrong ? 'true' : null);
    if (wrong) throw new Error(`${key}: “${input.value}”: want a number from ${low} to ${high}`);
    return n;
  }

  async press(button) {
    try {
      const act = this.act(button);
      const long = act.do === 'new' ? ': the cluster is being built and started, which can take a minute' : '';
      this.say(`${button.textContent.trim()} …${long}`);
      await send(this.lab, act);
      this.say('');
      setHidden(this.at('script-wrong'), true);
    } catch (e) {
      this.say(e.message, true);
      if (button.dataset.do === 'script') this.showError(e);
    }
  }

  // showError shows the message and moves the cursor to the error in the script.
  showError(e) {
    const where = e.line ? `Line ${e.line}${e.column ? `, column ${e.column}` : ''}: ` : '';
    setText(this.at('script-wrong'), where + e.message);
    setHidden(this.at('script-wrong'), false);
    if (!e.line) return;
    const area = this.at('script');
    const lines = area.value.split('\n');
    const start = lines.slice(0, e.line - 1).reduce((n, l) => n + l.length + 1, 0) + Math.max(0, (e.column ?? 1) - 1);
    const end = lines.slice(0, e.line).reduce((n, l) => n + l.length + 1, 0) - 1;
    area.focus();
    area.setSelectionRange(start, Math.max(start, end));
  }

  say(text, wrong = false) {
    setText(this.at('said'), text);
    setAttribute(this.at('said'), 'data-wrong', wrong ? '' : null);
  }
}
