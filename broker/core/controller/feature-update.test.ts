// UpdateFeatures. Error codes and messages are those of Apache Kafka 4.4.

import assert from 'node:assert/strict';
import test from 'node:test';
import { ClusterFixture } from '../../../test/sim/metadata/cluster-fixture.ts';
import { errorName } from '../../../common/protocol/error-codes.ts';
import {
  controllerRegistrationRequest,
  controllerRegistrationRequestFeature,
} from '../../../common/protocol/generated/controller-registration.ts';
import {
  updateFeaturesRequest,
  updateFeaturesRequestFeatureUpdate,
  type UpdateFeaturesRequestFeatureUpdate,
} from '../../../common/protocol/generated/update-features.ts';
import { supportedFeatures } from '../metadata/features.ts';
import { upgradeType } from './feature-update.ts';

const { upgrade, safeDowngrade, unsafeDowngrade } = upgradeType;

class FeatureFixture extends ClusterFixture {
  constructor() {
    super(0);
    for (const id of [1, 2]) this.register(id, { features: supportedFeatures });
  }

  level(name: string): number {
    return this.image.features.get(name) ?? 0;
  }

  /** Returns the name of the error code, and the message. */
  update(
    feature: string,
    maxVersionLevel: number,
    fields: Partial<UpdateFeaturesRequestFeatureUpdate> = {},
    { validateOnly = false, voterIds = [] as readonly number[] } = {},
  ): readonly [string, string] {
    const featureUpdates = [updateFeaturesRequestFeatureUpdate({ feature, maxVersionLevel, ...fields })];
    const request = updateFeaturesRequest({ featureUpdates, validateOnly });
    const { errorCode, errorMessage } = this.do('updateFeatures', { ...request, voterIds });
    return [errorName(errorCode), errorMessage ?? ''];
  }

  registerController(controllerId: number, maxSupportedVersion: number): void {
    const features = [controllerRegistrationRequestFeature({ name: 'group.version', maxSupportedVersion })];
    this.do('registerController', controllerRegistrationRequest({ controllerId, features }));
  }
}

test('a level goes down by a downgrade, and up by an upgrade', () => {
  const cluster = new FeatureFixture();
  assert.equal(cluster.level('group.version'), 1);
  assert.match(cluster.update('group.version', 0)[1], /^Invalid update version 0 .* without setting/);
  assert.equal(cluster.update('group.version', 0, { upgradeType: safeDowngrade })[0], 'NONE');
  assert.equal(cluster.level('group.version'), 0);
  assert.match(cluster.update('group.version', 1, { upgradeType: safeDowngrade })[1], /to a newer version/);
  assert.equal(cluster.update('group.version', 1, { upgradeType: upgrade })[0], 'NONE');
  assert.equal(cluster.level('group.version'), 1);
  assert.equal(cluster.update('group.version', 0, { allowDowngrade: true })[0], 'NONE', 'version 0');
  assert.equal(cluster.level('group.version'), 0);
});

test('a disabled feature stays disabled when a broker starts again', () => {
  const cluster = new FeatureFixture();
  cluster.update('group.version', 0, { upgradeType: safeDowngrade });
  for (const id of [1, 2]) cluster.register(id, { features: supportedFeatures });
  assert.equal(cluster.level('group.version'), 0);
});

test('a dry run changes nothing', () => {
  const cluster = new FeatureFixture();
  const change = { upgradeType: safeDowngrade };
  assert.equal(cluster.update('group.version', 0, change, { validateOnly: true })[0], 'NONE');
  assert.equal(cluster.level('group.version'), 1);
});

test('either all features change or none', () => {
  const cluster = new FeatureFixture();
  const featureUpdates = [
    { feature: 'group.version', maxVersionLevel: 0 },
    { feature: 'metadata.version', maxVersionLevel: 32 },
  ].map((fields) => updateFeaturesRequestFeatureUpdate({ ...fields, upgradeType: safeDowngrade }));
  const request = updateFeaturesRequest({ featureUpdates });
  const { errorCode } = cluster.do('updateFeatures', { ...request, voterIds: [] });
  assert.equal(errorName(errorCode), 'INVALID_UPDATE_VERSION');
  assert.equal(cluster.level('group.version'), 1);
});

test('a broker or a controller that does not support a level prevents it', () => {
  const cluster = new FeatureFixture();
  cluster.update('group.version', 0, { upgradeType: safeDowngrade });
  const old = supportedFeatures.filter(({ name }) => name !== 'group.version');
  cluster.register(2, { features: old });
  assert.match(cluster.update('group.version', 1)[1], /Broker 2 does not support this feature\.$/);
  cluster.register(2, { features: supportedFeatures });
  cluster.registerController(7, 0);
  assert.match(cluster.update('group.version', 1)[1], /Controller 7 does not support this feature\.$/);
  cluster.registerController(7, 1);
  const voters = { voterIds: [7, 8] };
  assert.match(cluster.update('group.version', 1, {}, voters)[1], /controller 8 has not registered/);
  assert.equal(cluster.update('group.version', 1, {}, { voterIds: [7] })[0], 'NONE');
});

const refusals: readonly (readonly [string, number, number, RegExp])[] = [
  ['metadata.version', 34, upgrade, /The active controller only supports versions 33$/],
  ['metadata.version', 32, upgrade, /without setting the upgrade type/],
  ['metadata.version', 32, safeDowngrade, /Refusing to perform the requested downgrade/],
  ['metadata.version', 32, unsafeDowngrade, /Unsafe metadata downgrade is not supported/],
  ['eligible.leader.replicas.version', 0, safeDowngrade, /The active controller only supports versions 1$/],
  ['kraft.version', 0, safeDowngrade, /The active controller only supports versions 1$/],
  ['streams.version', 1, upgrade, /The active controller does not support this feature\.$/],
  ['group.version', -1, safeDowngrade, /cannot be less than 0/],
  ['group.version', 1, 9, /does not support the given upgrade type/],
];

for (const [name, level, type, message] of refusals) {
  test(`refuses ${name} ${level} with upgrade type ${type}`, () => {
    const [code, text] = new FeatureFixture().update(name, level, { upgradeType: type });
    assert.equal(code, 'INVALID_UPDATE_VERSION');
    assert.match(text, message);
  });
}
