// Acquisition of the lease when the API server throttles the requests.
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { MetricRegistry } from '../../common/base/metrics.ts';
import { Prng } from '../../common/base/prng.ts';
import { type Logger, silentLogger } from '../../common/port/logger.ts';
import { SimClock } from '../../test/sim/world/sim-clock.ts';
import { SimRandom } from '../../test/sim/world/sim-random.ts';
import { SimTimers } from '../../test/sim/world/sim-timers.ts';
import { ApiClient } from './api-client.ts';
import type { Lease } from './lease-record.ts';
import { type Leadership, LeaseElector, leaseTimes } from './lease.ts';
import type { Transport } from './transport.ts';

/** An API server with one lease. It throttles the first three writes for four seconds each. */
function throttlingServer(): Transport {
  let lease: string | undefined;
  let throttles = 3;
  const answer = (body: string | undefined): { readonly status: number; readonly text: string } => {
    if (body === undefined) return { status: lease === undefined ? 404 : 200, text: lease ?? '{}' };
    if (throttles-- > 0) return { status: 429, text: '{}' };
    lease = body;
    return { status: 200, text: body };
  };
  return {
    host: 'test',
    send: async ({ body }) => {
      const { status, text } = answer(body);
      const bytes = (async function* (): AsyncGenerator<Uint8Array> {
        yield new TextEncoder().encode(text);
      })();
      return { status, header: () => '4', body: bytes };
    },
  };
}

test('a lease that is acquired after its renewal deadline is not used, and the next attempt acquires it', async () => {
  const timers = new SimTimers();
  const clock = new SimClock(timers);
  const metrics = new MetricRegistry(100);
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  const logger: Logger = { ...silentLogger, info: log, warn: log, error: log };
  const transport = throttlingServer();
  const api = new ApiClient({ transport, clock, timers, metrics });
  const elector = new LeaseElector(
    { api, clock, timers, random: new SimRandom(new Prng(1)), logger, metrics },
    { key: { namespace: 'system', name: 'lease' }, identity: 'operator', namespaces: [] },
  );
  let leadership: Leadership | undefined;
  void elector.acquire(new AbortController().signal).then((acquired) => (leadership = acquired));
  await timers.run({ untilMs: 2 * leaseTimes.renewDeadlineMs });
  assert.equal(leadership?.holds(), true);
  assert.deepEqual(logged, ['Lease could not be acquired', 'Lease is held']);
});

test('a new lease belongs to the Deployment, has no owner if that may not be read, and is not created if that is gone', async () => {
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'caudal', uid: 'u1' };
  for (const [status, expected] of [
    [200, [[owner]]],
    [403, [undefined]],
    [404, []],
  ] as const) {
    const timers = new SimTimers();
    const ports = { timers, clock: new SimClock(timers), metrics: new MetricRegistry(100) };
    const owners: unknown[] = [];
    const transport: Transport = {
      host: 'test',
      send: async ({ path, body }) => {
        if (body !== undefined) owners.push((JSON.parse(body) as Lease).metadata.ownerReferences);
        const ofRead = path === '/apis/apps/v1/namespaces/system/deployments/caudal' ? status : 404;
        const bytes = (async function* (): AsyncGenerator<Uint8Array> {
          yield new TextEncoder().encode(body ?? '{"metadata":{"uid":"u1"}}');
        })();
        return { status: body === undefined ? ofRead : 201, header: () => undefined, body: bytes };
      },
    };
    const elector = new LeaseElector(
      {
        ...ports,
        api: new ApiClient({ ...ports, transport }),
        random: new SimRandom(new Prng(1)),
        logger: silentLogger,
      },
      {
        key: { namespace: 'system', name: 'lease' },
        identity: 'operator',
        namespaces: [],
        deployment: 'caudal',
      },
    );
    void elector.acquire(new AbortController().signal);
    await timers.run({ untilMs: leaseTimes.retryMs / 2 });
    assert.deepEqual(owners, expected);
  }
});
