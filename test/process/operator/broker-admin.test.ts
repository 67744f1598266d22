// KafkaBrokerAdmin, through which the controller manages one broker, against a real broker process: identity, settings with their
// sources, changes at runtime, rejected changes, settings that would prevent a start, and an unreachable broker.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';

import type { BrokerAddress, Setting } from '../../../operator/broker-cluster/broker-admin.ts';
import { settingsPlan } from '../../../operator/broker-cluster/plan/settings-plan.ts';
import { KafkaBrokerAdmin } from '../../../operator/kafka/broker-admin.ts';
import { BrokerRefusal, BrokersUnavailableError } from '../../../operator/runtime/brokers.ts';
import { type CaudalPeer, startCaudal } from '../../support/caudal.ts';

const admin = new KafkaBrokerAdmin();
let broker: CaudalPeer;
let address: BrokerAddress;

before(async () => {
  broker = await startCaudal({ settings: { 'log.retention.ms': '3600000', 'num.partitions': '3' } });
  // The first request loads the admin server. On a busy machine, that takes longer than the operator waits.
  await fetch(`http://${broker.admin}/livez`);
  const portOf = (text: string): number => Number(text.split(':').at(-1));
  address = {
    cluster: { namespace: 'a', name: 'main' },
    usesTls: false,
    host: '127.0.0.1',
    kafkaPort: portOf(broker.bootstrap),
    adminPort: portOf(broker.admin),
  };
});
after(() => broker.remove());

async function settingOf(name: string): Promise<Setting> {
  const setting = (await admin.settings(address, 1)).find((each) => each.name === name);
  assert.ok(setting, name);
  return setting;
}

test('disk returns no stored or kept bytes for a new broker', async () => {
  assert.equal(await admin.copiedBytes(address, 1), 0);
  assert.deepEqual(await admin.disk(address), { storedBytes: 0, keptBytes: 0, leavingLogs: 0 });
});

test('a healthy broker has no offline partitions', async () => {
  assert.deepEqual(await admin.offlinePartitions(address), []);
});

test('identity returns the broker id, the cluster id, the version and the health', async () => {
  const identity = await admin.identity(address);
  assert.match(identity.clusterId, /^[\w-]{22}$/);
  assert.deepEqual(
    { ...identity, clusterId: '' },
    {
      id: 1,
      clusterId: '',
      version: identity.version,
      serving: true,
      health: '',
      restartHelps: false,
    },
  );
  assert.match(identity.version, /^\d+\.\d+\.\d+/);
});

test('settings returns the type of each setting, whether it is read-only, and the value from each source', async () => {
  assert.deepEqual(await settingOf('num.partitions'), {
    name: 'num.partitions',
    type: 'number',
    readOnly: true,
    value: '3',
    altered: undefined,
    alteredForAll: undefined,
    started: '3',
    fallback: '1',
  });
  const retention = await settingOf('log.retention.ms');
  assert.deepEqual(
    [retention.readOnly, retention.started, retention.fallback],
    [false, '3600000', String(336 * 3_600_000)],
  );
  assert.equal((await settingOf('log.cleanup.policy')).type, 'list');
  assert.equal((await settingOf('auto.create.topics.enable')).type, 'boolean');
});

test('a feature level changes once, and the way back of metadata.version is rejected', async () => {
  assert.equal(await admin.setFeatureLevel(address, 'transaction.version', 1), true);
  assert.equal(await admin.setFeatureLevel(address, 'transaction.version', 1), false);
  for (const level of [1, 0])
    for (const isNew of [true, false])
      assert.equal(await admin.setFeatureLevel(address, 'caudal.wal.version', level), isNew);
  await assert.rejects(admin.setFeatureLevel(address, 'metadata.version', 32), BrokerRefusal);
});

test('dynamic settings are set and removed until the plan is empty', async () => {
  const wanted = new Map([
    ['log.retention.ms', '7200000'],
    ['num.partitions', '3'],
  ]);
  const plan = async (settings: ReadonlyMap<string, string>) => {
    const present = (await admin.settings(address, 1)).filter(({ name }) => !/listener|^log\.dir/.test(name));
    return settingsPlan(settings, present);
  };
  const first = await plan(wanted);
  assert.deepEqual(first, {
    change: { set: new Map([['log.retention.ms', '7200000']]), remove: [] },
    restart: [],
  });
  assert.ok(first.change);
  await admin.alter(address, 1, first.change);
  assert.equal((await settingOf('log.retention.ms')).value, '7200000');
  assert.deepEqual(await plan(wanted), { change: undefined, restart: [] });
  wanted.delete('log.retention.ms');
  const second = await plan(wanted);
  assert.ok(second.change);
  await admin.alter(address, 1, second.change);
  assert.equal((await settingOf('log.retention.ms')).value, String(336 * 3_600_000));
  assert.deepEqual(await plan(wanted), { change: undefined, restart: [] });
  await admin.alter(address, 1, { set: new Map(), remove: ['log.retention.ms'] });
  assert.equal((await settingOf('log.retention.ms')).altered, undefined);
});

for (const { what, name, value, restarts } of [
  {
    what: 'a list with a repeated item',
    name: 'log.cleanup.policy',
    value: 'compact,compact',
    restarts: false,
  },
  { what: 'a value that the broker hides', name: 'ssl.key.password', value: 'secret', restarts: true },
]) {
  test(`${what} is not written again by each plan`, async (context) => {
    context.after(() => admin.alter(address, 1, { set: new Map(), remove: [name] }));
    const plan = async () => settingsPlan(new Map([[name, value]]), [await settingOf(name)]);
    const { change } = await plan();
    if (change !== undefined) await admin.alter(address, 1, change);
    assert.deepEqual(await plan(), { change: undefined, restart: restarts ? [name] : [] });
  });
}

test('a dynamic password is removed once the broker has started with that of the spec', async () => {
  const name = 'ssl.key.password';
  await admin.alter(address, 1, { set: new Map([[name, 'old']]), remove: [] });
  const wanted = new Map([[name, 'new']]);
  const present = [await settingOf(name)];
  assert.equal(settingsPlan(wanted, present, false).change, undefined);
  assert.equal(settingsPlan(new Map(), present, true).change, undefined);
  const { change } = settingsPlan(wanted, present, true);
  assert.deepEqual(change, { set: new Map(), remove: [name] });
  await admin.alter(address, 1, change);
  assert.equal(settingsPlan(wanted, [await settingOf(name)], true).change, undefined);
});

test('a rejected change has the message of the broker and changes nothing', async () => {
  const set = new Map([
    ['log.segment.bytes', 'many'],
    ['log.retention.ms', '1000'],
  ]);
  await assert.rejects(
    admin.alter(address, 1, { set, remove: [] }),
    (error) =>
      error instanceof BrokerRefusal && error.code === 'INVALID_REQUEST' && /many/.test(error.detail),
  );
  assert.equal((await settingOf('log.retention.ms')).value, '3600000');
  await assert.rejects(
    admin.alter(address, 7, { set: new Map(), remove: ['log.retention.ms'] }),
    BrokerRefusal,
  );
});

test('problemsOf returns the settings that would prevent a start', async () => {
  assert.deepEqual(await admin.problemsOf(address, new Map([['num.partitions', '7']])), []);
  const problems = await admin.problemsOf(address, new Map([['num.partition', '7']]));
  assert.equal(problems.length, 1);
  assert.match(problems[0] ?? '', /num\.partitions/);
});

test('requests to a stopped broker fail with BrokersUnavailableError, not with BrokerRefusal', async () => {
  await broker.stop();
  const calls = [
    admin.identity(address),
    admin.settings(address, 1),
    admin.alter(address, 1, { set: new Map(), remove: ['log.retention.ms'] }),
    admin.problemsOf(address, new Map()),
  ];
  await Promise.all(calls.map((call) => assert.rejects(call, BrokersUnavailableError)));
});
