// A test file in CommonJS. Jest and Vitest provide `test` as a global.
const assert = require('node:assert/strict');
const { startBroker } = require('caudal/testing');

const { clients, roundTrips, timeoutMs } = require('./round-trips.cjs');

const test = globalThis.test ?? require('node:test').test;

for (const name of clients)
  test(`CommonJS ${name}`, async () => {
    const client = require(name);
    const kafka = await startBroker({ topics: { orders: 6 }, timeoutMs });
    try {
      assert.equal(await roundTrips[name](client, kafka, 'orders'), 'orders');
    } finally {
      await kafka.stop();
    }
  });

// Only Jest has this object.
if (typeof jest !== 'undefined')
  test('fake timers', async () => {
    jest.useFakeTimers();
    const kafka = await startBroker({ timeoutMs });
    await kafka.broker(1).kill();
    await kafka.stop();
    jest.useRealTimers();
    assert.equal(kafka.broker(1).pid, undefined);
  });
