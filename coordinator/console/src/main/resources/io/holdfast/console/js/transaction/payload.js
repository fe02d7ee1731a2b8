// A branch's payload or Try result, which only operators may read.
/** @import { Scope } from '../scope.js' */
import * as api from '../api.js';
import { hint } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { redraw } from '../redraw.js';
import { hasRole } from '../session.js';
import { block, indentJson } from '../text.js';

/** Laying out a megabyte of text stalls the page, so the rest is shown on request. */
const PREVIEW_CHARACTERS = 16_384;

/** @param {Scope} scope @param {string} gid @param {string} branchId @param {'payload' | 'tryResult'} part @returns {() => unknown} */
export function payloadView(scope, gid, branchId, part) {
  if (!hasRole('operator')) return () => hint(t('Only operators can see this content.'));
  const payload = scope.load(async () => {
    const { available, encoding, content = '' } = await api.payload(gid, branchId, part);
    const formatted = indentJson(content);
    return { available, encoding, formatted, preview: block(formatted, PREVIEW_CHARACTERS) };
  });
  /** @type {unknown} */
  let complete;

  return () => {
    if (!payload.value) return payload.error ? nothing : hint(t('Loading…'));
    const { available, encoding, formatted, preview } = payload.value;
    if (!available) return hint(t('The content was discarded when the transaction finished.'));
    const expand = () => {
      complete = block(formatted);
      redraw();
    };
    return html`
      ${encoding === 'base64' ? hint(t('Binary content, shown as Base64.')) : nothing}
      ${complete ?? preview}
      ${!complete && formatted.length > PREVIEW_CHARACTERS ? html`<p><button @click=${expand}>${t('Show all')}</button></p>` : nothing}`;
  };
}
