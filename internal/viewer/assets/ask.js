// @ts-check
import { make } from './dom.js';

/**
 * ask shows a question in a modal dialog, with a button for each answer and one to cancel.
 * @param {string} question
 * @param {Record<string, string>} answers the labels of the buttons, by their values
 * @returns {Promise<string>} the chosen value, or '' if the user cancels
 */
export function ask(question, answers) {
  const dialog = make('dialog', 'ask'), buttons = make('p', 'answers');
  for (const [value, label] of Object.entries({ ...answers, '': 'Cancel' })) {
    const onclick = () => dialog.close(value);
    buttons.append(Object.assign(make('button', '', label), { value, autofocus: !value, onclick }));
  }
  dialog.ariaLabel = question;
  dialog.append(make('p', '', question), buttons);
  dialog.onkeydown = (/** @type {Event} */ e) => e.stopPropagation(); // the page's shortcuts include Escape
  document.body.append(dialog);
  dialog.showModal();
  return new Promise((resolve) => {
    dialog.onclose = () => {
      dialog.remove();
      resolve(dialog.returnValue);
    };
  });
}
