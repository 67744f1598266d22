// A test file as an ES module. Jest and Vitest provide `test` as a global.
import assert from 'node:assert/strict';
import { startBroker } from 'caudal/testing';

import shared from './round-trips.cjs';

const { clients, roundTrips, timeoutMs } = shared;
const test = globalThis.test ?? (await import('node:test')).test;

for (const name of clients)
  test(`ESM ${name}`, async () => {
    const client = await import(name);
    const kafka = await startBroker({ topics: { orders: 6 }, timeoutMs });
    try {
      assert.equal(await roundTrips[name](client.default ?? client, kafka, 'orders'), 'orders');
    } finally {
      await kafka[Symbol.asyncDispose]();
    }
  });
