// Displays untrusted text. Templates never parse values as HTML; this module adds protection against text that is invisible,
// reorders its surroundings or is very long.
import { html, nothing } from './lit.js';

/** Longer than any gid or business key, which are therefore never truncated. */
const INLINE_CHARACTERS = 600;

/** Control and formatting characters, except the zero-width joiners that emoji and several scripts need. */
const INVISIBLE = /(?!\u200c|\u200d)[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/** @param {string} character */
const codePoint = character => `⟨U+${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}⟩`;

/** @param {string} value @param {number} limit */
const truncate = (value, limit) => value.length > limit ? value.slice(0, limit).replace(/\p{Cs}$/u, '') + '…' : value;

/** Returns one line with invisible characters spelled out. @param {string} value */
export const visible = (value, limit = INLINE_CHARACTERS) => truncate(value, limit).replace(INVISIBLE, codePoint);

/** Inline text, isolated from the writing direction of its neighbors. @param {string | null | undefined} value */
export const text = (value, limit = INLINE_CHARACTERS) => value ? html`<bdi>${visible(value, limit)}</bdi>` : nothing;

/** An English explanation from the server, which may quote untrusted text. @param {string | null | undefined} value */
export const serverText = value => value ? html`<bdi lang="en" dir="ltr">${visible(value, 4000)}</bdi>` : nothing;

/** A scrollable block that keeps line breaks and tabs. @param {string} value */
export function block(value, limit = Infinity) {
  const shown = truncate(value, limit).replace(INVISIBLE, character => '\n\t'.includes(character) ? character : codePoint(character));
  return html`<pre tabindex="0">${shown}</pre>`;
}

/** @param {string} value */
export const sentence = value => value.charAt(0).toUpperCase() + value.slice(1) + (/[.!?。]$/.test(value) ? '' : '.');

/** Quotes an argument for Bash. @param {string} value */
export function shellQuote(value) {
  if (/^[\w.:/-]+$/.test(value)) return value;
  const escaped = value.replaceAll("'", "'\\''").replace(INVISIBLE, character => {
    const bytes = [...new TextEncoder().encode(character)].map(byte => '\\x' + byte.toString(16).padStart(2, '0'));
    return `'$'${bytes.join('')}''`;
  });
  return `'${escaped}'`;
}

/** Bounds the output for deeply nested JSON. */
const MAX_INDENT = 12;

/**
 * Indents JSON and returns other text unchanged. Only whitespace changes: serializing the parsed value would round 64-bit ids and
 * decimal amounts.
 * @param {string} source
 */
export function indentJson(source) {
  try {
    JSON.parse(source);
  } catch {
    return source;
  }
  let depth = 0;
  /** @param {number} level */
  const newline = level => '\n' + '  '.repeat(Math.min(level, MAX_INDENT));
  return source.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\}|\[\]|[{}[\],:]|\s+/gs, token => {
    switch (token) {
      case '{': case '[': return token + newline(++depth);
      case '}': case ']': return newline(--depth) + token;
      case ',': return token + newline(depth);
      case ':': return ': ';
      default: return token.trim();
    }
  });
}
