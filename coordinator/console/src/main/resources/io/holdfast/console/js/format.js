// Formats times and numbers. A value that the server did not report is a dash, never zero.
import { millisSince, now } from './clock.js';
import { language, t } from './i18n.js';

/** @param {(value: number) => string} format @returns {(value: number | null | undefined) => string} */
const orDash = format => value => typeof value === 'number' ? format(value) : '–';

export const count = orDash(value => Math.round(value).toLocaleString('en'));

export const percent = orDash(ratio => ratio > 0 && ratio < 0.001 ? '<0.1%' : `${Number((ratio * 100).toFixed(1))}%`);

export const bytes = orDash(value => {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, value)) / 10));
  return `${Number((value / 1024 ** power).toFixed(1))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
});

export const duration = orDash(millis => {
  if (millis < 1000) return t('{0} ms', Math.max(0, Math.round(millis)));
  if (millis < 120_000) return t('{0} s', Number((millis / 1000).toFixed(millis < 10_000 ? 1 : 0)));
  const minutes = Math.floor(millis / 60_000);
  if (minutes < 120) return t('{0} min', minutes);
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? t('{0} h', hours) : t('{0} d', Math.floor(hours / 24));
});

/** @param {number} millis */
const wholeSeconds = millis => duration(Math.max(1, Math.floor(millis / 1000)) * 1000);

/** @param {string} instant */
export const age = instant => wholeSeconds(millisSince(instant));

/** @param {string} instant */
export const countdown = instant => millisSince(instant) > -1000 ? t('now') : t('in {0}', wholeSeconds(-millisSince(instant)));

/** @param {string} from @param {string} to */
export const elapsed = (from, to) => duration(Date.parse(to) - Date.parse(from));

const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DATE = {
  'en': new Intl.DateTimeFormat('en', { dateStyle: 'medium' }),
  'zh-CN': new Intl.DateTimeFormat('zh-CN', { dateStyle: 'medium' }),
};

export const TIME_ZONE = TIME.resolvedOptions().timeZone;

/** The time of day, preceded by the date unless it is today. @param {string} instant */
export function time(instant) {
  const date = new Date(instant);
  const isToday = date.toDateString() === new Date(now()).toDateString();
  return isToday ? TIME.format(date) : `${DATE[language()].format(date)} ${TIME.format(date)}`;
}
