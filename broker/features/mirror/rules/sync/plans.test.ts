// The plans of a mirror for settings, replicas, epochs and the order of ACLs. The stories in test/sim/mirror/sync have the other rules.

import assert from 'node:assert/strict';
import test from 'node:test';
import type { Uuid } from '../../../../../common/base/brand.ts';
import {
  type AclPermission,
  type CodedAcl,
  permissionCode,
} from '../../../../../common/protocol/acl-codes.ts';
import { codedAcl } from '../../../../../common/protocol/acl.ts';
import { noConfigLayers } from '../../../../core/config/effective-config.ts';
import { emptyAcls, withAcl } from '../../../../core/metadata/acls.ts';
import { emptyImage } from '../../../../core/metadata/image.ts';
import { aclTagNote, planAcls } from './acl-plan.ts';
import { firstMirroredEpoch } from './first-epoch.ts';
import {
  defaultSettings,
  firstLocalSettings,
  mirroredReplicationFactor,
  planSettings,
  type SourceSetting,
  type SourceSettings,
} from './settings-plan.ts';

type Settings = Readonly<Record<string, string>>;

const local = {
  mirrorSettings: new Map<string, string>(),
  defaults: defaultSettings(noConfigLayers),
  stored: new Map<string, string>(),
};
const noLimit = '9223372036854775807';

const from = (origin: SourceSetting['origin'], values: Settings): SourceSettings =>
  new Map(Object.entries(values).map(([name, value]) => [name, { value, origin }]));

const changesOf = (source: SourceSettings): Record<string, string | null> =>
  Object.fromEntries(planSettings(source, local).changes);

test('a default of the source is stored only if the default here differs', () => {
  const values = {
    'retention.ms': '604800000',
    'min.cleanable.dirty.ratio': '0.50',
    'max.compaction.lag.ms': noLimit,
  };
  assert.deepEqual(changesOf(from('default', values)), { 'retention.ms': '604800000' });
  assert.equal(Object.keys(changesOf(from('topic', values))).length, 3);
});

test('the settings of an old Kafka keep their meaning', () => {
  const old = {
    'message.format.version': '0.10.2',
    'message.timestamp.difference.max.ms': noLimit,
    'retention.ms': '-5',
  };
  assert.deepEqual(planSettings(from('broker', old), local), {
    changes: new Map([
      ['retention.ms', '-1'],
      ['message.timestamp.after.max.ms', noLimit],
    ]),
    notCopied: [],
  });
  const mixed = {
    'message.timestamp.difference.max.ms': '500',
    'message.timestamp.before.max.ms': noLimit,
    'message.timestamp.after.max.ms': '7',
  };
  assert.deepEqual(changesOf(from('topic', mixed)), {
    'message.timestamp.before.max.ms': '500',
    'message.timestamp.after.max.ms': '7',
  });
});

test("Redpanda's values for no limit keep all records and tombstones", () => {
  const values = { 'cleanup.policy': 'none', 'delete.retention.ms': '-1', 'segment.ms': '-1' };
  assert.deepEqual(planSettings(from('default', values), local), {
    changes: new Map([
      ['cleanup.policy', ''],
      ['delete.retention.ms', noLimit],
      ['segment.ms', noLimit],
    ]),
    notCopied: [],
  });
});

test('a tiered topic of Redpanda or Confluent Platform is tiered here, with its local retention', () => {
  const tiered = { 'remote.storage.enable': 'true' };
  const cases: readonly (readonly [Settings, Settings])[] = [
    [
      {
        'redpanda.remote.write': 'true',
        'retention.local.target.ms': '5000',
        'retention.local.target.bytes': '-1',
      },
      { ...tiered, 'local.retention.ms': '5000' },
    ],
    [{ 'redpanda.storage.mode': 'tiered', 'redpanda.remote.write': 'false' }, tiered],
    [{ 'redpanda.storage.mode': 'local', 'redpanda.remote.write': 'true' }, {}],
    [
      { 'confluent.tier.enable': 'true', 'confluent.tier.local.hotset.bytes': '7' },
      { ...tiered, 'local.retention.bytes': '7' },
    ],
    [{ 'confluent.tier.enable': 'true', 'cleanup.policy': 'compact' }, {}],
    [{ 'confluent.tier.enable': 'false', 'confluent.tier.local.hotset.ms': '7' }, {}],
  ];
  for (const [values, expected] of cases) {
    const source = from('topic', values);
    const settings = firstLocalSettings(source, { ...local, replicationFactor: 1, hasBucket: true });
    assert.deepEqual([Object.fromEntries(settings), planSettings(source, local).notCopied], [expected, []]);
  }
});

test('a setting that is unknown or invalid here is listed, unless it is a default of another product or is excluded', () => {
  const source = new Map([
    ...from('topic', { 'confluent.placement.constraints': '{}', 'segment.bytes': '100', 'segment.ms': '5' }),
    ...from('default', { 'confluent.tier.enable': 'false' }),
  ]);
  const { changes, notCopied } = planSettings(source, local);
  assert.deepEqual([...changes.keys()], ['segment.ms']);
  assert.deepEqual(
    notCopied.map((reason) => reason.split(':')[0]),
    ['confluent.placement.constraints', 'segment.bytes'],
  );
  const mirrorSettings = new Map([['topic.properties.exclude', 'confluent.*,segment.bytes']]);
  assert.deepEqual(planSettings(source, { ...local, mirrorSettings }).notCopied, []);
});

test('a new topic has no more replicas than brokers, and no more min.insync.replicas than replicas', () => {
  assert.equal(mirroredReplicationFactor(3, 1, 5), 3);
  assert.equal(mirroredReplicationFactor(1, 3, 5), 3);
  assert.equal(mirroredReplicationFactor(3, 3, 1), 1);
  const source = from('broker', { 'min.insync.replicas': '3', 'remote.storage.enable': 'true' });
  const settingsWith = (replicationFactor: number): Settings =>
    Object.fromEntries(firstLocalSettings(source, { ...local, replicationFactor, hasBucket: false }));
  assert.deepEqual(settingsWith(2), { 'min.insync.replicas': '2' });
  assert.deepEqual(settingsWith(1), {});
});

test('the default minimum of in-sync replicas of a source applies only to a copy with three replicas', () => {
  const source = from('default', { 'min.insync.replicas': '2' });
  const minimumWith = (replicationFactor: number): string | undefined =>
    firstLocalSettings(source, { ...local, replicationFactor, hasBucket: false }).get('min.insync.replicas');
  assert.deepEqual([2, 3].map(minimumWith), [undefined, '2']);
});

test('the first epoch is above that of the source, and a chain of mirrors ends before the epochs overflow', () => {
  assert.equal(firstMirroredEpoch(emptyImage, -1), 2 ** 20);
  assert.equal(firstMirroredEpoch(emptyImage, 2 ** 20 + 7), 2 ** 21 + 7);
  assert.equal(firstMirroredEpoch(emptyImage, 2 ** 31 - 2 ** 21), undefined);
});

test('denials are created first and removed last', () => {
  const acl = (resourceName: string, permission: AclPermission): CodedAcl =>
    codedAcl({
      resourceType: 'Group',
      resourceName,
      patternType: 'literal',
      principal: 'User:ada',
      host: '*',
      operation: 'Read',
      permission,
    });
  const permissions = ['allow', 'deny', 'allow'] as const;
  const acls = permissions.reduce(
    (all, permission, at) => withAcl(all, { ...acl(`old-${at}`, permission), id: `tag${at}` as Uuid }),
    emptyAcls,
  );
  const mirror = { name: 'old', settings: local.mirrorSettings, notes: new Map([[aclTagNote, 'tag']]) };
  const source = permissions.map((permission, at) => acl(`new-${at}`, permission));
  const steps = planAcls(source, { image: { ...emptyImage, acls }, mirror, allowsWithoutAcl: false });
  let step = steps.next();
  while (step.done !== true) step = steps.next();
  const isDenial = ({ permissionType }: CodedAcl): boolean => permissionType === permissionCode.deny;
  assert.deepEqual(step.value.creations.map(isDenial), [true, false, false]);
  assert.deepEqual(step.value.removals.map(isDenial), [false, false, true]);
});

test('the denial for a topic that is not mirrored comes with a broad rule if one client can have both principals', () => {
  const topic = { name: 'local', mirror: undefined };
  const topics = { ...emptyImage.topics, visibleByName: new Map([[topic.name, topic]]) };
  const image = { ...emptyImage, topics } as unknown as typeof emptyImage;
  const mirror = { name: 'old', settings: local.mirrorSettings, notes: new Map<string, string>() };
  const common = { resourceType: 'Topic', patternType: 'literal', host: '*', operation: 'Read' } as const;
  const isDenialCopied = (allowed: string, denied: string): boolean => {
    const source = [
      codedAcl({ ...common, resourceName: '*', principal: allowed, permission: 'allow' }),
      codedAcl({ ...common, resourceName: topic.name, principal: denied, permission: 'deny' }),
    ];
    const steps = planAcls(source, { image, mirror, allowsWithoutAcl: false });
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value.creations.length === 2;
  };
  assert.equal(isDenialCopied('User:ada', 'User:bob'), false);
  assert.equal(isDenialCopied('User:ada', 'Group:guests'), true);
  assert.equal(isDenialCopied('Group:shop', 'User:bob'), true);
  assert.equal(isDenialCopied('Group:shop', 'Group:guests'), true);
});
