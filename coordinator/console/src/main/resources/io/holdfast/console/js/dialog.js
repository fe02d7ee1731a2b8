// The modal dialog. The browser traps the focus inside it and restores the focus when it closes.
import { t } from './i18n.js';
import { html, render } from './lit.js';
import { Scope } from './scope.js';

/** @typedef {{scope: Scope, close: () => void}} Dialog */

/** @type {{element: HTMLDialogElement, view: () => unknown} | undefined} */
let current;

export const isDialogOpen = () => current !== undefined;

export const closeDialog = () => current?.element.close();

export function drawDialog() {
  if (current) render(current.view(), current.element);
}

/** @param {(dialog: Dialog) => () => unknown} create returns the view, which must have a heading with the id "dialog-title" */
export function openDialog(create) {
  closeDialog();
  const scope = new Scope();
  const element = document.createElement('dialog');
  element.setAttribute('aria-labelledby', 'dialog-title');
  element.addEventListener('close', () => {
    scope.close();
    element.remove();
    if (current?.element === element) current = undefined;
  });
  current = { element, view: create({ scope, close: () => element.close() }) };
  drawDialog();
  document.body.append(element);
  element.showModal();
}

/** @param {unknown} title @param {unknown} content */
export const showMessage = (title, content) => openDialog(({ close }) => () => html`
  <h2 id="dialog-title">${title}</h2>
  ${content}
  <div class="buttons"><button @click=${close}>${t('Close')}</button></div>`);
