// Values that another release has stored, and that this one would reject. They stay, are described, and block no other change.
// The last test is about the number of groups with settings.

import assert from 'node:assert/strict';
import test from 'node:test';
import { brokerOne, carryOut, creation, registration } from '../../../test/sim/metadata/images.ts';
import { offset } from '../../../common/base/brand.ts';
import { Prng } from '../../../common/base/prng.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import { configRecord } from '../../../common/protocol/generated/record/config-record.ts';
import { type ConfigResource, configResourceType, configValuesOf } from '../metadata/configs.ts';
import { emptyImage } from '../metadata/image.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { Controller } from './controller.ts';

type Values = Readonly<Record<string, string>>;

const topic: ConfigResource = { type: configResourceType.topic, name: 'orders' };
const group: ConfigResource = { type: configResourceType.group, name: 'billing' };
const brokers: ConfigResource = { type: configResourceType.broker, name: '' };

/** Stores `stored` without validation, then requests `changes`. Returns the error code and the values after it. */
function altered(resource: ConfigResource, stored: Values, changes: Values): readonly [string, Values] {
  const prng = new Prng(1);
  const controller = new Controller({ brokerId: brokerOne, staticConfigs: new Map() }, emptyImage);
  const log: MetadataRecord[] = [];
  carryOut(controller, log, registration(prng));
  controller.takeUpdate();
  carryOut(controller, log, creation(prng, topic.name));
  for (const [name, value] of Object.entries(stored)) {
    const record = configRecord({ resourceType: resource.type, resourceName: resource.name, name, value });
    controller.apply({ type: 'ConfigRecord', value: record }, offset(log.length));
    log.push({ type: 'ConfigRecord', value: record });
  }
  controller.takeUpdate();
  const sets = Object.entries(changes).map(([name, value]) => ({ name, value, operation: 'set' as const }));
  const command = { resources: [{ resource, changes: sets }], replace: false, validateOnly: false };
  const [result] = carryOut(controller, log, { name: 'alterConfigs', command });
  const values = configValuesOf(controller.takeUpdate().image.configs, resource.type, resource.name);
  return [errorName(result!.errorCode), Object.fromEntries(values)];
}

const retention = { 'retention.ms': '5000' };
const interval = { 'consumer.assignment.interval.ms': '0' };
const cases: readonly (readonly [string, ConfigResource, Values, Values])[] = [
  ['a number out of range', topic, { 'segment.bytes': '14' }, retention],
  ['an unknown choice', topic, { 'compression.type': 'brotli' }, retention],
  ['an unknown name', topic, { 'caudal.later': 'x' }, retention],
  ['a conflict', topic, { 'min.compaction.lag.ms': '9', 'max.compaction.lag.ms': '8' }, retention],
  ['an unknown name of a group', group, { 'streams.num.standby.replicas': '1' }, interval],
  ['a session above the limit of the broker', group, { 'consumer.session.timeout.ms': '900000' }, interval],
  ['a number out of range for all brokers', brokers, { 'log.segment.bytes': '14' }, { 'log.roll.ms': '9' }],
];

for (const [what, resource, stored, change] of cases)
  test(`stored values with ${what} stay when another value changes, also if the request repeats them`, () => {
    const all = { ...stored, ...change };
    assert.deepEqual(altered(resource, stored, change), ['NONE', all]);
    assert.deepEqual(altered(resource, stored, all), ['NONE', all]);
  });

test('a stored invalid value does not let a new invalid value or a new conflict pass', () => {
  for (const [resource, stored, change] of [
    [topic, { 'segment.bytes': '14' }, { 'segment.bytes': '15' }],
    [topic, { 'segment.bytes': '14' }, { 'retention.ms': '-2' }],
    [topic, { 'segment.bytes': '14', 'max.compaction.lag.ms': '8' }, { 'min.compaction.lag.ms': '9' }],
    [group, { 'consumer.session.timeout.ms': '900000' }, { 'consumer.session.timeout.ms': '900001' }],
    [group, { 'consumer.session.timeout.ms': '900000' }, { 'consumer.heartbeat.interval.ms': '1' }],
  ] as const)
    assert.deepEqual(altered(resource, stored, change), ['INVALID_CONFIG', stored]);
});

test('at 100,000 groups with settings, a further group is refused, and the others can still change', () => {
  const values = new Map(Object.entries(interval));
  let { byResource } = emptyImage.configs;
  for (let at = 0; at < 100_000; at++)
    byResource = byResource.with(`${group.type} ${at}`, { resource: { ...group, name: `${at}` }, values });
  const image = { ...emptyImage, configs: { byResource } };
  const controller = new Controller({ brokerId: brokerOne, staticConfigs: new Map() }, image);
  const log: MetadataRecord[] = [];
  const alter = (name: string, operation: 'set' | 'delete'): string => {
    const changes = [{ name: 'consumer.assignment.interval.ms', value: '1', operation }];
    const command = {
      resources: [{ resource: { ...group, name }, changes }],
      replace: false,
      validateOnly: false,
    };
    const [result] = carryOut(controller, log, { name: 'alterConfigs', command });
    controller.takeUpdate();
    return errorName(result!.errorCode);
  };
  assert.equal(alter('new', 'set'), 'POLICY_VIOLATION');
  assert.deepEqual([alter('7', 'set'), alter('7', 'delete'), alter('new', 'set')], ['NONE', 'NONE', 'NONE']);
});
