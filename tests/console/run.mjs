// Runs one suite of the console's browser checks. ConsoleBrowserIT starts the servers and calls: node run.mjs SUITE
import assert from 'node:assert/strict';
import { after, describe } from 'node:test';
import { browser } from './fixture/browser.mjs';
import { stopParticipants } from './fixture/participants.mjs';
import { fillShop } from './fixture/shop.mjs';

/** @type {Record<string, {shop: boolean, files: string[]}>} */
const SUITES = {
  quick: { shop: true, files: ['on-call'] },
  full: {
    shop: true,
    files: ['appearance', 'on-call', 'navigation', 'transaction', 'commands', 'consequences', 'live-updates', 'access', 'user-text'],
  },
  readme: { shop: true, files: ['readme'] },
  empty: { shop: false, files: ['empty-server'] },
  locks: { shop: false, files: ['locks'] },
  migration: { shop: false, files: ['migration'] },
};

const name = process.argv[2];
assert(Object.hasOwn(SUITES, name), `unknown suite ${name}; available suites: ${Object.keys(SUITES).join(', ')}`);
if (SUITES[name].shop) await fillShop();

describe(name, async () => {
  after(async () => {
    await browser.close();
    stopParticipants();
  });
  for (const file of SUITES[name].files) await import(`./checks/${file}.mjs`);
});
