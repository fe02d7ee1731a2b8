// The server's statements about consequences, remaining work and the limits of a search. The command line shows the same ones.
/** @import { Schemas } from './types.js' */
import { language, t } from './i18n.js';
import { html, nothing } from './lit.js';
import { CHINESE_NOTICES } from './locales/zh-CN-notices.js';
import { text } from './text.js';

/** @typedef {Schemas['Notice']} Notice */

/** A notice that a newer server added is shown in English. @param {Notice} notice */
export function noticeText({ type, subjects, text: english }) {
  if (language() === 'en' || !Object.hasOwn(CHINESE_NOTICES, type)) return english;
  return `${subjects.length ? t('{0}: {1}', CHINESE_NOTICES[type], subjects.join(', ')) : CHINESE_NOTICES[type]}。`;
}

/** @param {Notice} notice */
export const isWarning = ({ severity }) => severity !== 'info';

/** @param {Notice[]} notices */
export const noticeList = (notices = []) => !notices.length ? nothing : html`
  <ul class="effects">
    ${notices.map(notice => html`<li class=${isWarning(notice) ? 'important' : ''}>${text(noticeText(notice), Infinity)}</li>`)}
  </ul>`;
