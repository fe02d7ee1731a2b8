// Message topics and their subscribers.
/** @import { Get, OpenPage } from '../types.js' */
import * as api from '../api.js';
import { detail, lead, pagination, table, timestamp } from '../components.js';
import { t } from '../i18n.js';
import { html, nothing } from '../lit.js';
import { text } from '../text.js';

/** @param {Get<'/api/v1/topics'>['topics'][number]} topic */
const subscriberList = ({ subscribers }) => !subscribers.length ? t('None') : html`
  <ul>${subscribers.map(({ url, remark }) => html`<li><span class="mono">${text(url)}</span>${detail(text(remark))}</li>`)}</ul>`;

/** @type {OpenPage} */
export function open(scope, { parameters }) {
  const { cursor } = Object.fromEntries(parameters);
  const page = scope.poll(10_000, () => api.topics({ cursor }));
  return {
    view: () => page.value && html`
      ${lead(t('Topics'), t('A message that is published to a topic is delivered to each subscriber.'))}
      ${table('topics cards', page.value.topics, [
        { title: t('Topic'), cell: topic => text(topic.name) },
        { title: t('Subscribers'), cell: subscriberList },
        { title: t('Updated'), style: 'number', cell: topic => timestamp(topic.updatedAt) },
      ])}
      ${page.value.topics.length ? nothing : html`<p class="empty">${t('There are no topics. The first subscription creates one.')}</p>`}
      ${pagination(page.value.nextCursor)}`,
  };
}
