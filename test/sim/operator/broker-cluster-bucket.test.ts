// spec.bucket: the settings and credentials of the brokers, and the condition BucketReady.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { started } from './cluster-fixture.ts';

const bucket = { url: 's3://logs/main', endpoint: 'https://s3.example.org', secretName: 'keys' };

test('a bucket that is added later reaches the broker, with a Secret that may be missing', async () => {
  const fixture = await started();
  assert.equal(fixture.condition('BucketReady'), 'undefined undefined');
  fixture.edit(() => ({ bucket: { ...bucket, addressingStyle: 'Virtual' } }));
  await fixture.settle();
  assert.equal(fixture.brokers.starts, 2);
  assert.equal(fixture.inForce('caudal.remote.url'), bucket.url);
  assert.equal(fixture.inForce('caudal.remote.endpoint'), bucket.endpoint);
  assert.equal(fixture.inForce('caudal.remote.addressing.style'), 'virtual');
  const { containers, volumes } = fixture.pod.spec!;
  const folder = fixture.inForce('caudal.remote.credentials');
  const mount = containers[0]!.volumeMounts!.find((one) => 'mountPath' in one && one.mountPath === folder);
  assert.deepEqual(
    volumes!.find(({ name }) => name === mount?.name),
    { name: 'caudal-bucket', secret: { secretName: 'keys', optional: true } },
  );
  assert.equal(fixture.condition('BucketReady'), 'True Reachable');
  await fixture.assertSteady();
});

test('with a service account, the brokers run with it and take their credentials from the environment', async () => {
  const fixture = await started({
    bucket: { url: bucket.url, serviceAccountName: 'writers' },
    restoreFromBucket: 'auto',
  });
  assert.partialDeepStrictEqual(fixture.pod.spec, { serviceAccountName: 'writers' });
  assert.equal(fixture.inForce('caudal.remote.credentials'), '');
  assert.equal(fixture.inForce('caudal.remote.restore'), 'auto');
});

test('the problem of one broker becomes a condition and one event, and the cluster stays ready', async () => {
  const fixture = await started({ replicas: 3, bucket });
  for (const [reason, expected, advice] of [
    ['credentials', 'WrongCredentials', 'Check Secret keys.'],
    ['no-bucket', 'BucketMissing', 'Create the bucket, or correct spec.bucket.'],
    ['denied', 'AccessDenied', 'Allow Secret keys to put, get, list and delete objects.'],
  ] as const) {
    fixture.brokers.bucketOf = (id) =>
      id === 2 ? { problem: { reason, message: 'refused.', since: 1 } } : {};
    await fixture.run(30);
    assert.equal(fixture.condition('BucketReady'), `False ${expected}`);
    assert.equal(fixture.message('BucketReady'), `Broker 2: refused. ${advice}`);
    assert.equal(fixture.events.reasons.filter((one) => one === expected).length, 1);
    assert.match(fixture.condition('Ready'), /^True/);
  }
  fixture.brokers.bucketOf = () => ({ isTested: false });
  await fixture.run(12);
  assert.equal(fixture.condition('BucketReady'), 'Unknown NotTested');
});

test('the status keeps the time of the newest restore point while no broker knows it', async () => {
  const fixture = await started({ bucket });
  fixture.brokers.bucketOf = () => ({ restorePoint: { time: 86_400_000, failedPartitions: 0 } });
  await fixture.run(12);
  fixture.brokers.bucketOf = () => ({});
  await fixture.run(12);
  assert.equal(fixture.cluster.status?.restorePointTime, '1970-01-02T00:00:00Z');
});
