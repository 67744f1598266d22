// spec.bucket: the settings and credentials of the brokers, and the condition BucketReady.

import assert from 'node:assert/strict';
import { test } from 'node:test';

import { started } from './cluster-world.ts';

const bucket = { url: 's3://logs/main', endpoint: 'https://s3.example.org', secretName: 'keys' };

test('a bucket that is added later reaches the broker, with a Secret that may be missing', async () => {
  const world = await started();
  assert.equal(world.condition('BucketReady'), 'undefined undefined');
  world.edit(() => ({ bucket: { ...bucket, addressingStyle: 'Virtual' } }));
  await world.settle();
  assert.equal(world.brokers.starts, 2);
  assert.equal(world.inForce('caudal.remote.url'), bucket.url);
  assert.equal(world.inForce('caudal.remote.endpoint'), bucket.endpoint);
  assert.equal(world.inForce('caudal.remote.addressing.style'), 'virtual');
  const { containers, volumes } = world.pod.spec!;
  const folder = world.inForce('caudal.remote.credentials');
  const mount = containers[0]!.volumeMounts!.find((one) => 'mountPath' in one && one.mountPath === folder);
  assert.deepEqual(
    volumes!.find(({ name }) => name === mount?.name),
    { name: 'caudal-bucket', secret: { secretName: 'keys', optional: true } },
  );
  assert.equal(world.condition('BucketReady'), 'True Reachable');
  await world.assertSteady();
});

test('with a service account, the brokers run with it and take their credentials from the environment', async () => {
  const world = await started({
    bucket: { url: bucket.url, serviceAccountName: 'writers' },
    restoreFromBucket: 'auto',
  });
  assert.partialDeepStrictEqual(world.pod.spec, { serviceAccountName: 'writers' });
  assert.equal(world.inForce('caudal.remote.credentials'), '');
  assert.equal(world.inForce('caudal.remote.restore'), 'auto');
});

test('the problem of one broker becomes a condition and one event, and the cluster stays ready', async () => {
  const world = await started({ replicas: 3, bucket });
  for (const [reason, expected, advice] of [
    ['credentials', 'WrongCredentials', 'Check Secret keys.'],
    ['no-bucket', 'BucketMissing', 'Create the bucket, or correct spec.bucket.'],
    ['denied', 'AccessDenied', 'Allow Secret keys to put, get, list and delete objects.'],
  ] as const) {
    world.brokers.bucketOf = (id) => (id === 2 ? { problem: { reason, message: 'refused.', since: 1 } } : {});
    await world.run(30);
    assert.equal(world.condition('BucketReady'), `False ${expected}`);
    assert.equal(world.message('BucketReady'), `Broker 2: refused. ${advice}`);
    assert.equal(world.events.reasons.filter((one) => one === expected).length, 1);
    assert.match(world.condition('Ready'), /^True/);
  }
  world.brokers.bucketOf = () => ({ isTested: false });
  await world.run(12);
  assert.equal(world.condition('BucketReady'), 'Unknown NotTested');
});

test('the status keeps the time of the newest restore point while no broker knows it', async () => {
  const world = await started({ bucket });
  world.brokers.bucketOf = () => ({ restorePoint: { time: 86_400_000, failedPartitions: 0 } });
  await world.run(12);
  world.brokers.bucketOf = () => ({});
  await world.run(12);
  assert.equal(world.cluster.status?.restorePointTime, '1970-01-02T00:00:00Z');
});
