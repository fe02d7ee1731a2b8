// The frame around every page, shared with the migration controller's status page.
import { lead } from './components.js';
import { TIME_ZONE } from './format.js';
import { language, t, toggleLanguage } from './i18n.js';
import { icon } from './icons.js';
import { html, render } from './lit.js';
import { preference, savePreference } from './preferences.js';
import { redraw } from './redraw.js';

const root = document.documentElement;
root.dataset.theme = preference('theme') ?? '';

function switchTheme() {
  root.dataset.theme = getComputedStyle(root).colorScheme === 'dark' ? 'light' : 'dark';
  savePreference('theme', root.dataset.theme);
}

function switchLanguage() {
  toggleLanguage();
  redraw();
}

export const focusHeading = () => document.querySelector('h1')?.focus({ preventScroll: true });

/**
 * @param {object} parts
 * @param {string} parts.title
 * @param {unknown} parts.content undefined while there is no data
 * @param {unknown[]} parts.alerts
 * @param {unknown} [parts.header]
 * @param {unknown} [parts.footer]
 */
export function drawLayout({ title, content, alerts, header, footer }) {
  const other = language() === 'en' ? { code: 'zh-CN', name: '中文' } : { code: 'en', name: 'English' };
  const loading = content === undefined && !alerts.length;
  if (root.lang !== language()) root.lang = language();
  document.title = `${title} · Holdfast`;
  render(html`
    <header>
      <button class="skip" @click=${focusHeading}>${t('Skip to content')}</button>
      <a class="name" href="#/">Holdfast</a>
      ${header}
      <button class="plain language" lang=${other.code} @click=${switchLanguage}>${other.name}</button>
      <button class="plain theme" title=${t('Switch theme')} aria-label=${t('Switch theme')} @click=${switchTheme}>${icon('theme')}</button>
    </header>
    <div class="alerts" role="alert">${alerts}</div>
    <main id="main" aria-busy=${loading}>${content ?? lead(loading ? t('Loading…') : t('This page could not be loaded.'))}</main>
    <footer><span>${t('Time zone: {0}', TIME_ZONE)}</span>${footer}</footer>`, document.getElementById('console') ?? document.body);
}
