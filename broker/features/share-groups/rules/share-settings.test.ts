/** The settings of a share group: which changes the controller accepts, and what is in effect. Also the first level of `share.version`. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ClusterFixture } from '../../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../../common/protocol/error-codes.ts';
import { effectiveBrokerConfig } from '../../../core/config/effective-config.ts';
import { parseOffsetReset } from '../../../core/config/offset-reset.ts';
import { configResourceType } from '../../../core/metadata/configs.ts';
import { registeredFeatures, shareVersion, supportedFeatures } from '../../../core/metadata/features.ts';
import { type ShareSettings, shareSettingsOf } from './share-settings.ts';

type Values = Readonly<Record<string, string | null>>;

class Fixture extends ClusterFixture {
  constructor() {
    super(0);
    this.register(1, { features: registeredFeatures });
  }

  /** Null deletes a value. Returns the name of the error code, and the message. */
  set(values: Values): string {
    const changes = Object.entries(values).map(([name, value]) => ({
      name,
      value,
      operation: value === null ? ('delete' as const) : ('set' as const),
    }));
    const resources = [{ resource: { type: configResourceType.group, name: 'workers' }, changes }];
    const [result] = this.do('alterConfigs', { resources, replace: false, validateOnly: false });
    return `${errorName(result!.errorCode)} ${result!.errorMessage ?? ''}`.trim();
  }

  settings(ofBroker: Readonly<Record<string, string>> = {}, features = this.image.features): ShareSettings {
    const config = effectiveBrokerConfig({
      broker: new Map(),
      cluster: new Map(),
      static: new Map(Object.entries(ofBroker)),
    });
    return shareSettingsOf(config, { ...this.image, features }, 'workers');
  }
}

test("a group has Kafka's defaults, then the broker's values, then its own within the broker's bounds", () => {
  const cluster = new Fixture();
  assert.deepEqual(cluster.settings(), {
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5_000,
    assignmentIntervalMs: 1_000,
    recordLockDurationMs: 30_000,
    deliveryCountLimit: 5,
    partitionMaxRecordLocks: 2_000,
    renewAcknowledgeEnable: true,
    isolationLevel: 'read_uncommitted',
    autoOffsetReset: { kind: 'latest' },
    deadLetters: undefined,
    backoffMs: 0,
    backoffMaxMs: 300_000,
    ordering: 'none',
  });
  const ofBroker = { 'group.share.delivery.count.limit': '3' };
  assert.equal(cluster.settings(ofBroker).deliveryCountLimit, 3);
  assert.equal(cluster.set({ 'share.delivery.count.limit': '9' }), 'NONE');
  assert.equal(cluster.settings(ofBroker).deliveryCountLimit, 9);
  assert.equal(cluster.settings({ 'group.share.max.delivery.count.limit': '6' }).deliveryCountLimit, 6);
  assert.equal(cluster.settings({ 'group.share.session.timeout.ms': '3000' }).heartbeatIntervalMs, 1_000);
});

test('dead letters need a topic and level 2 of share.version', () => {
  const cluster = new Fixture();
  cluster.set({ 'errors.deadletterqueue.topic.name': 'dlq.jobs' });
  assert.deepEqual(cluster.settings().deadLetters, { topicName: 'dlq.jobs', copyRecord: false });
  assert.equal(cluster.settings({}, new Map([[shareVersion, 1]])).deadLetters, undefined);
});

test('a wrong setting gets INVALID_CONFIG and changes nothing', () => {
  const cluster = new Fixture();
  const before = cluster.settings();
  for (const [name, value, message] of [
    ['share.record.lock.duration.ms', '14999', /must be in the range 15000 to 60000 inclusive/],
    ['share.partition.max.record.locks', '4001', /must be in the range 100 to 4000 inclusive/],
    ['share.delivery.count.limit', '1', /must be at least 2/],
    ['share.isolation.level', 'serializable', /must be one of/],
    ['share.auto.offset.reset', 'none', /must be either 'earliest'/],
    ['errors.deadletterqueue.topic.name', '__consumer_offsets', /must not start with '__'/],
    ['caudal.share.ordering', 'value', /must be one of: none, key/],
  ] as const) {
    const answer = cluster.set({ 'share.renew.acknowledge.enable': 'false', [name]: value });
    assert.match(answer, /^INVALID_CONFIG/);
    assert.match(answer, message);
  }
  assert.deepEqual(cluster.settings(), before);
});

test('a reset by duration takes the durations of ISO 8601 that are not negative', () => {
  const msOf = (text: string): unknown => Object(parseOffsetReset(`by_duration:${text}`)).durationMs;
  assert.deepEqual(
    ['P2D', 'PT1H30M', 'pt0,5s', 'P1DT-1H', 'PT0S'].map(msOf),
    [172_800_000, 5_400_000, 500, 82_800_000, 0],
  );
  for (const text of ['', 'P', 'PT', 'P1DT', 'P1M', '-PT1S', 'PT-1S', '5'])
    assert.equal(msOf(text), undefined, text);
});

for (const [what, features] of [
  ['Apache Kafka', supportedFeatures],
  ['an older release', registeredFeatures.filter(({ name }) => name !== shareVersion)],
] as const)
  test(`Caudal's own settings can be deleted but not set while a broker of ${what} is registered`, () => {
    const cluster = new Fixture();
    assert.equal(cluster.set({ 'caudal.share.backoff.ms': '1000' }), 'NONE');
    const featureUpdates = [
      { feature: shareVersion, maxVersionLevel: 0, upgradeType: 2, allowDowngrade: false },
    ];
    cluster.do('updateFeatures', { featureUpdates, validateOnly: false, timeoutMs: 0, voterIds: [] });
    cluster.register(2, { features });
    assert.match(cluster.set({ 'caudal.share.ordering': 'key' }), /^INVALID_CONFIG .* while broker 2 runs/);
    assert.equal(cluster.set({ 'share.auto.offset.reset': 'earliest' }), 'NONE');
    assert.equal(cluster.set({ 'caudal.share.backoff.ms': null }), 'NONE');
  });

test('a new cluster has share.version 2, and an update never raises it', () => {
  assert.equal(new Fixture().image.features.get(shareVersion), 2);
  for (const older of [[], registeredFeatures.filter(({ name }) => name !== shareVersion)]) {
    const cluster = new ClusterFixture(0);
    cluster.register(1, { features: older });
    cluster.fence(1);
    cluster.register(1, { features: registeredFeatures });
    assert.deepEqual(
      [cluster.image.features.get('metadata.version'), cluster.image.features.get(shareVersion)],
      [33, undefined],
    );
  }
});
