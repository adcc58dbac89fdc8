// @ts-check
import { make, setHidden } from './dom.js';
import { Progress } from './prediction.js';

// draftsKey is where the browser stores the student's scripts, rule, and predictions of unfinished lessons.
export const draftsKey = 'gossiprpc course drafts';
export const ruleName = 'rule of suspicion';

/**
 * isWriting reports whether a draft is a script or the rule, and not a prediction.
 * @param {string} name
 */
export const isWriting = (name) => name === ruleName || name.split(' ')[0] === 'script';

// Draft saves the text of an editor in the browser while the user types. It overwrites a saved text only with an
// edit of that text. If the editor's text came by a link, or another tab has saved meanwhile, it asks first.
export class Draft {
  /**
   * @param {HTMLTextAreaElement} editor
   * @param {string} noun what the text is, such as "script"
   */
  constructor(editor, noun) {
    this.editor = editor;
    this.store = new Progress(draftsKey);
    this.name = '';
    this.original = '';
    this.base = ''; // the text that the editor last loaded or saved
    const answers = make('p', 'answers');
    answers.append(this.answer('open', `Open my saved ${noun}`), this.answer('replace', 'Replace it with this one'));
    this.question = make('div', 'unsaved');
    this.question.role = 'status';
    this.question.hidden = true;
    this.question.append(make('p', '', `This ${noun} is not saved, because you have saved a different one.`), answers);
    editor.before(this.question);
    editor.addEventListener('input', () => this.save());
  }

  /** @param {'open' | 'replace'} value @param {string} label */
  answer(value, label) {
    const onclick = () => {
      this.base = this.saved;
      this.enter(value === 'open' ? this.saved : this.editor.value);
      this.editor.focus({ preventScroll: true });
    };
    return Object.assign(make('button', '', label), { type: 'button', value, onclick });
  }

  // saved returns the user's saved text, or the original if there is none.
  get saved() {
    const text = this.store.read()[this.name];
    return typeof text === 'string' ? text : this.original;
  }

  // conflicts reports whether saving would destroy a text that the editor has not shown.
  get conflicts() { return !['', this.original, this.base, this.editor.value].includes(this.saved); }

  /**
   * open fills the editor.
   * @param {string} name under which the text is saved
   * @param {string} original the text before any change by the user
   * @param {string} [linked] a text to show instead of the saved one
   */
  open(name, original, linked) {
    this.name = name;
    this.original = original;
    this.editor.value = this.base = linked === undefined ? this.saved : linked;
    setHidden(this.question, !this.conflicts);
  }

  /**
   * enter replaces the editor's text as if the user had typed it.
   * @param {string} text
   */
  enter(text) {
    this.editor.value = text;
    this.editor.dispatchEvent(new Event('input', { bubbles: true }));
  }

  save() {
    const { conflicts, editor: { value } } = this;
    setHidden(this.question, !conflicts);
    if (conflicts) return;
    this.store.keep({ name: this.name }, value === this.original ? undefined : value);
    this.base = this.saved; // still the old text if the browser's storage is full
  }
}
