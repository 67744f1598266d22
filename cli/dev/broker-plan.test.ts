/** `make run` and `make cluster` keep the ports and folders that earlier releases had. */
import assert from 'node:assert/strict';
import { test } from 'node:test';

import { planBrokers } from './broker-plan.ts';

const defaults = { brokers: 1, tls: false, control: false, output: 'text' } as const;

test('one broker with a data folder uses the ports 9092 and 9644, the folder itself, and undelete', async () => {
  const plans = await planBrokers({ ...defaults, dataDir: 'data' }, 'data', undefined);
  assert.deepEqual(
    plans.map(({ args }) => args),
    [
      [
        '--data-dir=data',
        '--admin=127.0.0.1:9644',
        '--set=caudal.clock.check.enable=false',
        '--set=caudal.topic.undelete.ms=86400000',
        '--listener=127.0.0.1:9092',
      ],
    ],
  );
});

test('the brokers of a cluster have ports that are 100 apart, and a zone and a folder each', async () => {
  const plans = await planBrokers({ ...defaults, brokers: 3, dataDir: 'data' }, 'data', undefined);
  assert.deepEqual(plans[1]?.args, [
    '--data-dir=data/2',
    '--node-id=2',
    '--admin=127.0.0.1:9844',
    '--peers=127.0.0.1:9193,127.0.0.1:9293,127.0.0.1:9393',
    '--set=caudal.clock.check.enable=false',
    '--set=caudal.topic.undelete.ms=86400000',
    '--set=broker.rack=zone-b',
    '--listener=127.0.0.1:9292',
    '--controller=127.0.0.1:9293',
  ]);
});

test('temporary brokers keep deleted topics too, except those that a program starts', async () => {
  const keeps = async (output: 'text' | 'json'): Promise<boolean | undefined> =>
    (await planBrokers({ ...defaults, output }, 'data', undefined))[0]?.args.includes(
      '--set=caudal.topic.undelete.ms=86400000',
    );
  assert.deepEqual([await keeps('text'), await keeps('json')], [true, false]);
});

test('--set replaces a setting of a temporary broker', async () => {
  const key = 'group.initial.rebalance.delay.ms';
  const delays = async (set: ReadonlyMap<string, string>): Promise<string[] | undefined> =>
    (await planBrokers({ ...defaults, set }, 'data', undefined))[0]?.args.filter((arg) => arg.includes(key));
  assert.deepEqual(await delays(new Map()), [`--set=${key}=0`]);
  assert.deepEqual(await delays(new Map([[key, '5']])), [`--set=${key}=5`]);
});

test('a registry avoids the port 9081 if it is taken, unless --registry-port names it', async () => {
  const urlOf = async (options: object): Promise<string | undefined> =>
    (await planBrokers({ ...defaults, registry: true, ...options }, 'data', undefined))[0]?.registryUrl;
  const other = /^http:\/\/127\.0\.0\.1:\d{5}$/;
  for (const options of [{ port: 0 }, { port: 9081 }, { consolePort: 9081 }])
    assert.match((await urlOf(options))!, other);
  // After this plan, either it or another program has the port.
  await urlOf({});
  assert.match((await urlOf({}))!, other);
  assert.equal(await urlOf({ registryPort: 9081, tls: true }), 'https://127.0.0.1:9081');
});
