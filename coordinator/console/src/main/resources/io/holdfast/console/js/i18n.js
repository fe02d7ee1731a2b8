// Translations. The English text is the key, so the type check fails for a message that has no Chinese translation.
import { CHINESE } from './locales/zh-CN.js';
import { preference, savePreference } from './preferences.js';

/** @typedef {keyof typeof CHINESE} Message */

let chinese = (preference('language') ?? navigator.language).startsWith('zh');

export const language = () => chinese ? 'zh-CN' : 'en';

export function toggleLanguage() {
  chinese = !chinese;
  savePreference('language', language());
}

/**
 * Translates a message whose placeholders ({0}, {1}, ...) are replaced by templates.
 * @param {Message} message @param {unknown[]} values
 */
export function rich(message, ...values) {
  return (chinese ? CHINESE[message] : message).split(/\{(\d)\}/).map((part, index) => {
    const value = index % 2 ? values[Number(part)] : part;
    return typeof value === 'number' ? value.toLocaleString('en') : value;
  });
}

/** Translates a message to a string. @param {Message} message @param {(string | number)[]} values */
export const t = (message, ...values) => rich(message, ...values).join('');

/** @param {number} count @param {Message} one @param {Message} other */
export const plural = (count, one, other) => t(count === 1 ? one : other, count);
