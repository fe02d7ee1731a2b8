// What the workflows of a Saga wait for, and the signals that it has been sent.
/** @import { Schemas, Transaction } from '../types.js' */
import { table, timestamp } from '../components.js';
import { rich, t } from '../i18n.js';
import { html } from '../lit.js';
import { text } from '../text.js';

/** @param {Pick<Schemas['WaitView'], 'signal' | 'until'>} wait */
export const awaitedEvent = ({ signal, until }) => signal
  ? rich('Signal {0}, until {1}', text(signal), timestamp(until))
  : rich('A timer, until {0}', timestamp(until));

/** @param {Transaction} transaction */
export const signalTable = ({ signals }) => signals && html`
  <section class="signals">
    <h2>${t('Signals')}</h2>
    ${table('cards', signals, [
      { title: t('Name'), cell: signal => text(signal.name) },
      { title: t('Signal id'), style: 'mono', cell: signal => text(signal.id) },
      { title: t('State'), cell: signal => signal.received ? t('Received') : t('Not received') },
      { title: t('Sent'), style: 'number', cell: signal => timestamp(signal.sentAt) },
    ])}
  </section>`;
