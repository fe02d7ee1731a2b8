// Keyboard shortcuts. They can be turned off, because speech input triggers single-key shortcuts by accident.
import { terms } from './components.js';
import { isDialogOpen, showMessage } from './dialog.js';
import { t } from './i18n.js';
import { html } from './lit.js';
import { menu } from './navigation.js';
import { preference, savePreference } from './preferences.js';
import { pageHref } from './routes.js';

let enabled = preference('shortcuts') !== 'off';

function toggle() {
  enabled = !enabled;
  savePreference('shortcuts', enabled ? 'on' : 'off');
}

export function showShortcuts() {
  const shortcuts = [
    ['/', t('Find a transaction')],
    ['j k', t('Next or previous row')],
    ['r', t('Retry')],
    ...menu().map(({ key, label }) => [`g ${key}`, t(label)]),
    ['?', t('Keyboard shortcuts')],
  ];
  showMessage(t('Keyboard shortcuts'), html`
    ${terms(shortcuts.map(([keys, effect]) => [keys.split(' ').map(key => html`<kbd>${key}</kbd> `), effect]))}
    <label><input type="checkbox" ?checked=${enabled} @change=${toggle}> ${t('Enable shortcuts')}</label>`);
}

/** @param {number} offset */
function focusRow(offset) {
  const rows = [...document.querySelectorAll('[data-row]')].filter(row => row instanceof HTMLElement);
  rows[Math.max(0, rows.findIndex(row => row === document.activeElement) + offset)]?.focus();
}

/** @param {() => unknown} retry retries what the current page shows */
export function installShortcuts(retry) {
  /** @type {Record<string, (() => unknown) | undefined>} */
  const handlers = {
    '/': () => document.getElementById('search')?.focus(),
    '?': showShortcuts,
    'j': () => focusRow(1),
    'k': () => focusRow(-1),
    'r': retry,
  };
  let previousKey = '';
  addEventListener('keydown', event => {
    if (!enabled || event.ctrlKey || event.metaKey || event.altKey || isDialogOpen()) return;
    if (event.target instanceof HTMLInputElement) {
      if (event.key === 'Escape' && !event.isComposing) event.target.blur();
      return;
    }
    const destination = previousKey === 'g' && menu().find(({ key }) => key === event.key);
    const handler = handlers[event.key];
    previousKey = event.key;
    if (destination) {
      location.hash = pageHref(destination.name);
    } else if (handler && !(event.repeat && handler === retry)) {
      event.preventDefault();
      handler();
    }
  });
}
