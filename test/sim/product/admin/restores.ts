/** All brokers lose their disks. The administrator restores the newest point or an older one, and reads in the log what is missing. */
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { type LogFields, type Logger, silentLogger } from '../../../../common/port/logger.ts';
import { simEpochMs } from '../../world/sim-clock.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { lateRequestMs, type PointOfCluster } from '../model/watched-bucket.ts';
import { attempted, insist, type Fixture } from '../fixture.ts';
import { type Action, type Desk, withChangedHistory } from './desk.ts';
import { takeLetters } from './group-changes.ts';
import { tidyUp } from './topic-lives.ts';

const setting = 'caudal.remote.restore=';

/** Earlier points may lack the topics and the settings of the groups. */
const usablePoints = ({ bucket, preparedAtMs }: Fixture): PointOfCluster[] =>
  bucket.points.filter(({ timeMs }) => timeMs > simEpochMs + preparedAtMs);

/** Tells the ledger the losses that a restore names in its log. */
function reportReader({ fixture, group }: Desk): Logger {
  const { ledger } = fixture;
  const named = (isMeant: (name: string) => boolean): PartitionHistory[] =>
    ledger.histories.filter(({ names }) => names.values().some(isMeant));
  const announceSkip = ({ topic, partition, offset }: LogFields): void => {
    for (const history of named((name) => name === `${String(topic)}-${String(partition)}`))
      group.announceSkip(history, Number(offset));
  };
  const reactions: Readonly<Record<string, (fields: LogFields) => void>> = {
    'the cluster is restored from the bucket': ({ reachesUpTo }) =>
      ledger.onRestore(Date.parse(String(reachesUpTo))),
    'a partition is older than the restore point, so groups may be ahead of it': ({ partition }) => {
      for (const history of named((name) => name === partition)) {
        history.namedLossFrom = 0;
        group.announceSkip(history);
      }
    },
    'a group is beyond the end of a log that has lost records: reset it to that end, or it may skip new records':
      announceSkip,
    'a group is beyond the end of a mirrored log, and the mirror lowers its offset: reset it only if it has committed here since the copy or the failback began':
      announceSkip,
    'a topic comes back without its records': ({ topic }) => {
      for (const { records } of named((name) => name.startsWith(`${String(topic)}-`)))
        for (const record of records) if (record !== undefined) record.isReleased = true;
    },
  };
  const read = (message: string, fields: LogFields = {}): void => {
    if (message in reactions) fixture.note(`${message} ${JSON.stringify(fields)}`);
    reactions[message]?.(fields);
  };
  return { ...silentLogger, info: read, warn: read };
}

export const takePoint: Action = async ({ fixture, cluster }) => {
  if (await attempted(takeRestorePoint(cluster))) fixture.count('restore point on request');
};

/** Also ends the harm to objects, until the caller clears `isSpared`. */
export async function untilPointExists({ fixture, cluster }: Desk): Promise<void> {
  fixture.bucket.isSpared = true;
  await insist(fixture, 'take a restore point', async () => {
    if (usablePoints(fixture).length === 0) await takeRestorePoint(cluster);
    return usablePoints(fixture).length > 0 && fixture.bucket.harmed.size === 0;
  });
}

/** Each record that the point has promised is in a partition again. */
export async function untilAllLead(fixture: Fixture): Promise<void> {
  const existing = (): PartitionHistory[] =>
    fixture.topics
      .filter(({ name }) => name !== '__transaction_state')
      .flatMap(({ id, partitions }) => partitions.map((_, index) => fixture.ledger.of(id, index)));
  await fixture.until(
    'each partition has a leader',
    () =>
      existing().length > 0 && existing().every((history) => fixture.ledger.leaderOf(history) !== undefined),
    180_000,
  );
  fixture.ledger.checkNoneIsGone(new Set(existing()));
}

const restore =
  (choose: (points: readonly PointOfCluster[], fixture: Fixture) => string): Action =>
  (desk) =>
    withChangedHistory(desk, async () => {
      const { fixture } = desk;
      const { bucket, servers, world } = fixture;
      await untilPointExists(desk);
      fixture.note('all disks are lost');
      for (const server of servers) {
        server.machine.logger = reportReader(desk);
        server.loseDisk();
      }
      await world.sleep(lateRequestMs + bucket.server.slowMs);
      desk.queue?.endLife();
      const source = choose(usablePoints(fixture), fixture);
      fixture.note(`restores ${source}`);
      for (const server of servers) {
        server.settings = [...server.settings.filter((one) => !one.startsWith(setting)), setting + source];
        server.startAtOnce();
      }
      await untilAllLead(fixture);
      for (const history of fixture.ledger.histories) history.namedLossFrom = Infinity;
      bucket.isSpared = false;
      fixture.count(source === 'latest' ? 'restore' : 'restore of an older point');
      await tidyUp(desk);
      if (desk.queue !== undefined) await takeLetters(desk, true);
    });

export const restoreNewest: Action = restore(() => 'latest');

export const restoreOlder: Action = restore((points, { prng }) => {
  const { clusterId, number } = prng.pick(points.length > 1 ? points.slice(0, -1) : points);
  return `${clusterId}@${number}`;
});
