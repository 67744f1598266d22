/** A bucket of Garage on this machine, behind a proxy that counts and delays requests. */
import { setTimeout as sleep } from 'node:timers/promises';
import { openBucket } from '../broker/process/bucket.ts';
import { parseObjectKey } from '../broker/features/bucket/rules/object-key.ts';
import { BucketProxy } from '../test/support/programs/s3/bucket-proxy.ts';
import { startGarage } from '../test/support/programs/s3/garage.ts';
import type { TestBucket } from '../test/support/programs/s3/s3-server.ts';

export interface BenchBucket extends TestBucket {
  readonly proxy: BucketProxy;
}

const rangeBytes = 8 << 20;
const waitMsMax = 600_000;

/** With `direct`, brokers do not use the proxy, which needs processor time. */
export async function startBucket(
  way: 'direct' | 'proxy',
  owned: AsyncDisposableStack,
): Promise<BenchBucket> {
  const server = owned.adopt(await startGarage(), (started) => started.remove());
  const proxy = owned.adopt(await BucketProxy.start(server.endpoint), (started) => started.close());
  const bucket = await server.newBucket(way === 'proxy' ? { endpoint: proxy.endpoint } : {});
  Object.assign(process.env, bucket.env);
  return { ...bucket, proxy };
}

export async function withBucket<Result>(
  way: 'direct' | 'proxy',
  use: (bucket: BenchBucket) => Promise<Result>,
): Promise<Result> {
  await using owned = new AsyncDisposableStack();
  return await use(await startBucket(way, owned));
}

export async function until(what: string, holds: () => Promise<boolean>): Promise<void> {
  for (const deadline = performance.now() + waitMsMax; !(await holds()); await sleep(100))
    if (performance.now() > deadline) throw new Error(`waited in vain until ${what}`);
}

/** Downloads the records of all objects in ranges of 8 MiB, without a broker. Returns MB/s. */
export async function rawDownload({ location }: TestBucket, rangesAtOnce: number): Promise<number> {
  const store = openBucket(location);
  try {
    const { objects } = await store.list({ prefix: '' });
    const ranges = objects.flatMap(({ key }) => {
      const bytes = parseObjectKey(key.slice(0, key.lastIndexOf('/') + 1), key)?.dataBytes ?? 0;
      return Array.from({ length: Math.ceil(bytes / rangeBytes) }, (_, index) => {
        const position = index * rangeBytes;
        return { key, position, length: Math.min(rangeBytes, bytes - position) };
      });
    });
    const next = ranges.values();
    const download = async (buffer: Uint8Array): Promise<void> => {
      for (const { key, position, length } of next)
        await store.get(key, position, buffer.subarray(0, length));
    };
    const buffers = Array.from({ length: rangesAtOnce }, () => new Uint8Array(rangeBytes).fill(1));
    const started = performance.now();
    await Promise.all(buffers.map(download));
    return ranges.reduce((sum, { length }) => sum + length, 0) / 1000 / (performance.now() - started);
  } finally {
    store.close();
  }
}
