import { make, setAttribute, setHidden, setText } from './dom.js';
import { enable } from './obstacles.js';
import { range } from './words.js';
import { Dead, Paused, Up } from './state.js';

// Each act on nodes has its word, its name, an explanation, and the condition of nodes that it is for.
const onNodes = [
  ['kill', 'Kill', 'The process ends at once and sends nothing more, as in a crash.', (s, i) => s.fate[i] !== Dead],
  ['interrupt', 'Stop with Ctrl-C', 'The process ends as if somebody pressed Ctrl-C.', (s, i) => s.fate[i] === Up],
  ['pause', 'Pause', 'The process stands still, as on an overloaded machine.', (s, i) => s.fate[i] === Up],
  ['resume', 'Resume', 'The process goes on where it stood still.', (s, i) => s.fate[i] === Paused],
  ['restart', 'Start again', 'The process starts again, and knows nothing of before.', (s, i) => s.fate[i] === Dead],
  ['partition', 'Cut off', 'The process runs on, but the network carries nothing between it and all others.',
    (s, i) => s.fate[i] !== Dead && !s.side[i]],
  ['heal', 'Heal the network', 'This ends all cuts and all loss.', (s) => s.cutAt !== null],
];

// send sends an act to the lab. It throws an error with the lab's answer if the act fails.
export async function send(lab, act) {
  lab.pending?.add(act);
  try {
    await (lab.simulate ? lab.simulate(act) : post(lab, act));
  } catch (e) {
    lab.pending?.remove(act);
    throw e;
  }
  lab.acted(act);
}

async function post(lab, act) {
  const answer = await fetch(lab.act, {
    method: 'POST', body: JSON.stringify(act),
    headers: { 'Content-Type': 'application/json', [lab.header ?? 'X-Lab-Token']: lab.token ?? '' },
  });
  const said = await answer.json().catch(() => ({}));
  if (!answer.ok) throw Object.assign(new Error(said.error || `the lab answers ${answer.status}`), said);
}

// NodeMenu shows what can be done to the selected nodes, beside the last of them.
export class NodeMenu {
  constructor(view, lab) {
    this.view = view;
    this.lab = lab;
    this.root = make('div', 'acts');
    this.root.role = 'menu';
    this.root.hidden = true;
    this.title = make('p');
    this.reason = make('p', 'small');
    this.wrong = make('p', 'wrong');
    this.wrong.role = 'alert';
    this.buttons = onNodes.filter(([act]) => !lab.acts || lab.acts.includes(act)).map(([act, name, about, fits]) => {
      const button = make('button', '', name);
      button.type = 'button';
      button.role = 'menuitem';
      button.dataset.do = act;
      button.setAttribute('aria-description', about);
      button.onclick = () => { if (!button.ariaDisabled) this.press(act); };
      return { button, fits };
    });
    this.root.append(this.title, ...this.buttons.map((b) => b.button), this.reason, this.wrong);
    view.at('ring').parentElement.append(this.root);
    this.root.addEventListener('keydown', (e) => this.key(e));
    addEventListener('pointerdown', (e) => {
      if (!this.root.contains(e.target) && !view.at('ring').contains(e.target)) this.close();
    });
  }

  get open() { return !this.root.hidden; }

  // show opens the menu for the selected nodes. If focus is true, the keyboard goes there.
  show(focus) {
    const { chosen, state, ring } = this.view;
    const last = chosen.at(-1);
    if (!this.view.steerable || !ring.spot(last)) { this.close(); return; }
    setText(this.title, range(state, chosen));
    setText(this.wrong, '');
    this.offer();
    setHidden(this.root, false);
    this.place();
    if (focus) this.shown[0]?.focus();
  }

  // offer shows the acts that fit the selected nodes at present.
  offer() {
    const { chosen, history: { head } } = this.view;
    for (const { button, fits } of this.buttons) setHidden(button, !chosen.some((i) => fits(head, i)));
    setText(this.reason, this.shown.map((button) => enable(button, head, this.lab)).join(''));
  }

  // place puts the menu beside the node, outside of the ring if the window has room there.
  place() {
    const spot = this.open && this.view.ring.spot(this.view.chosen.at(-1));
    if (!spot) return;
    const { x, y, r } = spot, box = this.root.parentElement.getBoundingClientRect();
    const beside = r + 14, { offsetWidth: width, offsetHeight: height } = this.root;
    const left = x >= box.width / 2 ? x + beside : x - beside - width;
    const least = 4 - box.left, most = document.documentElement.clientWidth - width - 4 - box.left;
    const fits = left >= least && left <= most;
    const below = y < box.height / 2 ? y + beside : y - beside - height;
    const top = fits ? Math.min(y - 20, box.height - height + 30) : below;
    this.root.style.left = `${Math.max(least, Math.min(most, left))}px`;
    this.root.style.top = `${top}px`;
  }

  get shown() { return this.buttons.map((b) => b.button).filter((b) => !b.hidden); }

  close() {
    if (!this.open) return;
    if (this.root.contains(document.activeElement)) this.view.at('ring').focus();
    setHidden(this.root, true);
  }

  key(e) {
    const step = { ArrowDown: 1, ArrowUp: -1, ArrowRight: 1, ArrowLeft: -1 }[e.key];
    if (step) {
      const all = this.shown;
      all[(all.indexOf(document.activeElement) + step + all.length) % all.length]?.focus();
    } else if (e.key === 'Escape' || e.key === 'Tab') this.close();
    else if (e.key !== 'Enter' && e.key !== ' ') return;
    else { e.stopPropagation(); return; } // the button is pressed
    e.preventDefault();
    e.stopPropagation();
  }

  async press(act) {
    const nodes = this.view.chosen.map((i) => this.view.history.head.name(i));
    setAttribute(this.root, 'aria-busy', 'true');
    try {
      await send(this.lab, act === 'heal' ? { do: act } : { do: act, nodes });
      this.close();
    } catch (e) {
      setText(this.wrong, e.message);
    }
    setAttribute(this.root, 'aria-busy', null);
  }
}
