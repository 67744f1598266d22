/** Faults for the long form only: they need root, or start further clients. */
import assert from 'node:assert/strict';
import { cp, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { electLeadersApi, electLeadersRequest } from '../../../common/protocol/generated/elect-leaders.ts';
import { franzGo, javaClient, librdkafka, platformatic } from '../chaos/fleet.ts';
import { patienceMs } from '../../support/patience.ts';
import { fillUp, smallDisk } from '../../support/brokers/small-disk.ts';
import { type Fault, restartInTurn } from './process-faults.ts';

/** Enough for the write-ahead log, and the records of a quarter of an hour. */
const diskMegabytes = 1_024;

export const longFaults: readonly Fault[] = [
  {
    what: 'the disk of a leader is full',
    cause: async (load, context) => {
      const { partition, replicas } = load.random.pick(await load.untilPartitions(() => true));
      const id = replicas[0]!;
      const broker = load.cluster.broker(id);
      const disk = smallDisk(context, diskMegabytes);
      assert.ok(disk !== undefined, 'a file system can be mounted');
      const copy = join(disk, 'data');
      const filler = join(disk, 'filler');
      await broker.stop();
      await cp(broker.dataFolder, copy, { recursive: true });
      await load.cluster.erase(id);
      await symlink(copy, broker.dataFolder);
      await broker.start();
      await load.untilWhole();
      await load.client.retry(() =>
        load.client.askAdmin(electLeadersApi, electLeadersRequest({ topicPartitions: null })),
      );
      await load.untilPartitions((one) => one.partition !== partition || one.leader === id);

      fillUp(filler);
      await load.untilPartitions(({ leader, isr }) => leader >= 0 && !isr.includes(id));
      await load.untilAllProgress();
      await rm(filler);
      await load.untilWhole();

      await broker.stop();
      await rm(broker.dataFolder);
      await cp(copy, broker.dataFolder, { recursive: true });
      await broker.start();
    },
  },
  {
    what: 'each broker restarts in turn, and no send fails with the default timeouts and retries',
    cause: async (load) => {
      const name = (client: string): string => `default-${client}-${Date.now()}`;
      const clients = [librdkafka, javaClient, franzGo, platformatic];
      const writers = await Promise.all(clients.map((client) => load.startWriter(client, name(client.name))));
      try {
        await load.untilAllProgress(writers);
        await restartInTurn(load);
        await load.untilAllProgress(writers);
        await Promise.all(writers.map((writer) => writer.finish(patienceMs)));
      } finally {
        await Promise.all(writers.map((writer) => writer.kill()));
      }
      for (const { failures, words } of writers) assert.equal(failures, 0, words);
    },
  },
];
