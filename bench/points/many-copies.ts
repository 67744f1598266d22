/** Row 133: the memory and the longest turn of a restore, and of the next restore point, with 2 million copies. */
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { takeRestorePoint } from '../../client/admin/restore-points.ts';
import { Prng } from '../../common/base/prng.ts';
import { systemTimers } from '../../common/os/timers.ts';
import { agedStartOffset, ageNewestPoint } from '../../test/sim/world/aged-point.ts';
import { SimBucket } from '../../test/sim/world/sim-bucket.ts';
import { ownClient } from '../../test/support/own-client.ts';
import { AdminClient } from '../admin-client.ts';
import type { Experiment, Measure } from '../experiment.ts';
import { serveBucket } from './served-bucket.ts';
import type { WatchedFigures, WatchOrder } from './watched-broker.ts';
import { reservePort } from '../../test/support/reserved-port.ts';
import { adopt, tailOf, stopChild, temporaryFolder, removeFolder } from '../../test/support/process.ts';

const topic = 'orders';
const copiesPerPartition = 2_000;
const pruningMsMax = 1_800_000;
/** The heap of a broker with a memory limit of 1 GiB. */
const execArgv = ['--max-semi-space-size=4', '--max-old-space-size=614'];

interface WatchedBroker extends AsyncDisposable {
  readonly port: number;
  figures(): Promise<WatchedFigures>;
  takePoint(): Promise<void>;
}

async function startWatched(order: Omit<WatchOrder, 'listener'>): Promise<WatchedBroker> {
  const port = await reservePort();
  const listener = `127.0.0.1:${port}`;
  const orderFile = `${order.dataDir}.json`;
  writeFileSync(orderFile, JSON.stringify({ ...order, listener }));
  const logFile = `${order.dataDir}.log`;
  const log = openSync(logFile, 'w');
  const env = { UV_THREADPOOL_SIZE: '12', MALLOC_ARENA_MAX: '2', AWS_EC2_METADATA_DISABLED: 'true' };
  const child = adopt(
    fork(`${import.meta.dirname}/watched-broker.ts`, [orderFile], {
      execArgv,
      env,
      stdio: ['ignore', 'pipe', log, 'ipc'],
    }),
  );
  closeSync(log);
  const ended = once(child, 'exit').then(async () =>
    assert.fail(`the broker has ended: ${await tailOf(logFile)}`),
  );
  // The first output is the line that says that the broker is ready.
  await Promise.race([child.stdout![Symbol.asyncIterator]().next(), ended]);
  return {
    port,
    async figures() {
      const report = Promise.withResolvers<WatchedFigures>();
      child.once('message', report.resolve).send('report');
      return Promise.race([report.promise, ended]);
    },
    async takePoint() {
      const client = ownClient(listener);
      assert.equal((await takeRestorePoint(client).finally(() => client.close())).failedPartitions, 0);
    },
    [Symbol.asyncDispose]: async () => void (await stopChild(child, 'SIGKILL')),
  };
}

async function measure(count: number): Promise<Record<'restore' | 'point', WatchedFigures>> {
  await using owned = new AsyncDisposableStack();
  const folder = owned.adopt(await temporaryFolder('copies'), removeFolder);
  const bucket = Object.assign(new SimBucket(systemTimers, new Prng(1)), { latencyMs: 0 });
  const server = owned.use(await serveBucket(bucket));
  writeFileSync(`${folder}/keys`, 'AWS_ACCESS_KEY_ID=any\nAWS_SECRET_ACCESS_KEY=any\n');
  const settings = {
    'caudal.remote.url': 's3://generated',
    'caudal.remote.endpoint': `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    'caudal.remote.credentials': `${folder}/keys`,
    'caudal.remote.heartbeat.ms': '1000',
    'caudal.remote.restore': 'auto',
  };
  {
    await using lost = await startWatched({ dataDir: `${folder}/lost`, settings, partitions: [] });
    const admin = await AdminClient.connect(lost.port);
    await admin.createTopic(topic, { partitions: count }).finally(() => admin.close());
    await lost.takePoint();
  }
  const partitions = ageNewestPoint(bucket, copiesPerPartition);
  const broker = owned.use(await startWatched({ dataDir: `${folder}/restored`, settings, partitions }));
  const admin = owned.adopt(await AdminClient.connect(broker.port), (client) => client.close());
  await admin.untilServed(topic, count);
  assert.equal(await admin.endOffsets(topic, count), count * (agedStartOffset + copiesPerPartition));
  const restore = await broker.figures();
  // No point names this copy, and it is the last one of the listing. Its deletion ends the work of a point.
  const unused = `${partitions[0]!.clusterId}/copies/~/0/owner-000000-00000000-0000000001-0-1-00000000`;
  bucket.objects.set(unused, new Uint8Array(1));
  await broker.takePoint();
  for (const endMs = performance.now() + pruningMsMax; bucket.objects.has(unused); await sleep(100))
    assert.ok(performance.now() < endMs, 'the unused copy is not deleted');
  assert.equal(bucket.generated.count, count * copiesPerPartition);
  assert.deepEqual(
    bucket.keys().filter((key) => key.includes('/copies/')),
    [],
  );
  return { restore, point: await broker.figures() };
}

const kinds = [
  { name: 'residentMib', metric: 'peak resident memory', unit: 'MiB', absoluteAtMost: 1_024 },
  { name: 'turnCpuMs', metric: 'longest turn, in CPU time', unit: 'ms', absoluteAtMost: 50 },
  { name: 'turnMs', metric: 'longest turn', unit: 'ms', absoluteAtMost: 50 },
] as const;
const cells = (['restore', 'point'] as const).flatMap((work) =>
  kinds.map((kind) => ({ ...kind, work, key: `copies-${work}-${kind.name}` })),
);

const limit =
  'the wall times are from an overloaded machine (a load of about 15 on two cores), so only the CPU times describe the broker. The full size was not profiled, but two smaller ones were: 50 partitions with 2,000 copies each, and 1,000 with 14. The longest turns follow the partitions. After the restore, the broker builds its parts, loads all replicas and registers in one turn (about 180 ms). A late import of source files, which the bundle does not have, once took as long. Beside the point, a checkpoint wrote the leader epochs of all idle logs in one turn (433 ms), and all saves began in one turn (81 ms). These two now run in slices, but the full size has not run again. Turns of up to 100 ms remain while the new leaders list their objects, 16 at a time. A full collection and the parsing of a listing in the same turn take 50 to 80 ms.';

export const manyCopies: Experiment = {
  name: '2 million copies in a bucket',
  how: 'one broker restores 1,000 partitions with 2,000 generated copies each, takes a restore point, and looks for unused copies. It runs from the source, with the heap of a memory limit of 1 GiB. A stand-in for S3 serves the listings and the points. Each copy has one record, and its download is computed in the broker',
  regime: 'durable',
  usesSharedBrokers: false,
  pairsMax: 1,
  warmUp: false,
  measures: cells.map(
    ({ key, work, metric, unit, absoluteAtMost }): Measure => ({
      key,
      row: 133,
      unit,
      metric: `${work}: ${metric}`,
      oursOnly: true,
      limit,
      target: { ratio: 'at most', value: Infinity, absoluteAtMost },
    }),
  ),
  async run(side, { share }) {
    if (!side.ours) return { figures: {} };
    const measured = await measure(Math.ceil(1_000 * share));
    return { figures: Object.fromEntries(cells.map(({ key, work, name }) => [key, measured[work][name]])) };
  },
};
