/** The faults of the bucket. They add to those of `../cluster/faults.ts`. */
import type { Fault } from '../cluster/faults.ts';
import type { BucketFaults } from '../world/sim-bucket.ts';
import type { Fixture } from './fixture.ts';

const often =
  (...kinds: readonly (keyof BucketFaults)[]): Fault<Fixture> =>
  async ({ bucket, prng, world }, durationMs) => {
    const { faults } = bucket.server;
    for (const kind of kinds) faults[kind] = prng.pick([0.2, 0.5, 0.9]);
    await world.sleep(2_000 + durationMs);
    for (const kind of kinds) faults[kind] = 0;
  };

/** Somebody else removes or damages an object, often the first one of its partition. It comes back, as from a versioned bucket. */
const harm: Fault<Fixture> = async ({ bucket, prng, world }, durationMs) => {
  if (bucket.objects.length === 0) return false;
  const any = prng.pick(bucket.objects);
  const keys = bucket.objectsOf(any.topicId, any.index).map(({ key }) => key);
  const repair = bucket.harm(prng.chance(0.5) ? keys.sort()[0]! : any.key);
  await world.sleep(5_000 + durationMs);
  repair();
  return true;
};

/** After these faults, a request may take effect seconds after its end. */
export const delayingFaults: readonly string[] = ['slow bodies', 'late requests'];

export const bucketFaults: Readonly<Record<string, Fault<Fixture>>> = {
  outage: ({ bucket }, durationMs) => bucket.server.refuseFor(durationMs),
  'burst of 503': ({ bucket }, durationMs) => bucket.server.refuseFor(durationMs, 'throttled'),
  'expired credentials': ({ bucket }, durationMs) => bucket.server.refuseFor(durationMs, 'credentials'),
  'failing requests': often('throttled', 'cutBody'),
  'slow bodies': often('slowBody'),
  'lost responses': often('lostResponse'),
  'late requests': often('lateEffect', 'flippedUpload'),
  'flipped bits': often('flippedUpload', 'flippedDownload'),
  'short pages': often('shortPage'),
  'harmed object': harm,
};
