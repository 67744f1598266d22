/** All brokers lose their disks. The administrator restores the newest point or an older one, and reads in the log what is missing. */
import { restoreStateOf } from '../../../../broker/core/metadata/feature-records/restore-state.ts';
import { takeRestorePoint } from '../../../../client/admin/restore-points.ts';
import { type LogFields, type Logger, silentLogger } from '../../../../common/port/logger.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { cutMsMax } from '../model/ledger.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { RestoredCut } from '../model/restored-cut.ts';
import { lateRequestMs, type PointOfCluster } from '../model/watched-bucket.ts';
import { attempted, insist, type Fixture } from '../fixture.ts';
import { type Action, type Desk, withChangedHistory } from './desk.ts';
import { takeLetters } from './group-changes.ts';
import { tidyUp } from './topic-lives.ts';

const setting = 'caudal.remote.restore=';

/** The times of points never fall. So while the clock of the controller is behind, only a request shows when a point began. */
const usablePoints = ({ bucket, ledger, preparedAtMs, requestedPoint }: Fixture): PointOfCluster[] =>
  bucket.points.filter(
    ({ timeMs, number }) =>
      ledger.trueTimeOf(timeMs) - cutMsMax > preparedAtMs ||
      (requestedPoint.atMs >= preparedAtMs && number >= requestedPoint.number),
  );

/** The numbers of the points that the brokers show as their last one. */
const confirmedNumbers = ({ brokers }: Fixture): number[] =>
  brokers.map(({ metadata }) => restoreStateOf(metadata.image()).number);

/** The administrator has chosen the number anew, so it is no leftover. No other reason gets a confirmation. */
function confirmNumber(fixture: Fixture, server: SimServer, reason: string): void {
  const [, name, token] = /@\d+ may be left from that restore.* (\S+\.takeover=)(\S+)$/.exec(reason) ?? [];
  if (name === undefined) return;
  fixture.count('confirmed number');
  server.settings = [...server.settings.filter((one) => !one.startsWith(name)), name + token];
  fixture.world.timers.after(1, () => server.kill(1_000));
}

/** Tells the ledger the losses that a restore names in its log. */
function reportReader({ fixture }: Desk, server: SimServer, onCut: (timeMs: number) => void): Logger {
  const { ledger } = fixture;
  const named = (isMeant: (name: string) => boolean): PartitionHistory[] =>
    ledger.histories.filter(({ names }) => names.values().some(isMeant));
  const reactions: Readonly<Record<string, (fields: LogFields) => void>> = {
    'this node does not take the bucket': ({ reason }) => confirmNumber(fixture, server, String(reason)),
    'the cluster is restored from the bucket': ({ reachesUpTo, isCut }) => {
      const timeMs = Date.parse(String(reachesUpTo));
      ledger.onRestore(timeMs);
      if (isCut === true) onCut(timeMs);
    },
    'a partition is older than the restore point, so groups may be ahead of it': ({ partition }) => {
      for (const history of named((name) => name === partition)) history.nameLoss(0);
    },
    'a topic comes back without its records': ({ topic }) => {
      // The user has kept them out of this point. An older point is no copy of them that the cluster must keep.
      for (const history of named((name) => name.startsWith(`${String(topic)}-`))) {
        const onDisks = history.written.all().filter((one) => !ledger.isInBucket(history, one));
        history.release(history.records);
        if (history.wasUncopied) for (const record of onDisks) record.fate ??= 'fault';
      }
    },
    'records of the restore point are no longer in the bucket': ({ partition, from, end }) => {
      for (const history of named((name) => name === partition)) {
        history.release(history.records.slice(Number(from), Number(end)));
        // Newer objects may extend the log beyond the point, with a gap before them.
        const inGap = history.written
          .all()
          .filter(({ offset }) => offset >= Number(from) && offset < Number(end));
        history.release(inGap.filter((one) => !ledger.isInBucket(history, one)));
      }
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

export async function untilPointExists({ fixture, cluster }: Desk): Promise<void> {
  const exists = (): boolean =>
    usablePoints(fixture).some(({ number }) => confirmedNumbers(fixture).includes(number));
  await insist(fixture, 'take a restore point', async () => {
    const atMs = fixture.world.timers.nowMs;
    if (!exists()) fixture.requestedPoint = { atMs, number: (await takeRestorePoint(cluster)).number };
    return exists();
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
      fixture.brokers.length > 0 &&
      existing().every((history) => fixture.ledger.leaderOf(history) !== undefined),
    180_000,
  );
  fixture.ledger.checkNoneIsGone(new Set(existing()));
}

/** Objects of the later commits may reach the bucket too. */
export async function takePointAmidCommits(desk: Desk): Promise<void> {
  const { world, prng } = desk.fixture;
  await desk.whileCommitting(async () => {
    await world.sleep(300);
    await takePoint(desk);
    await world.sleep(prng.below(300));
  });
  await world.sleep(prng.below(3_000));
}

const restore =
  (choose: (points: readonly PointOfCluster[], fixture: Fixture) => string): Action =>
  (desk) =>
    withChangedHistory(desk, async () => {
      const { fixture } = desk;
      const { bucket, servers, world } = fixture;
      await untilPointExists(desk);
      if (fixture.setup.features.has('transactions')) await takePointAmidCommits(desk);
      const confirmed = confirmedNumbers(fixture);
      fixture.note('all disks are lost');
      const cut = new RestoredCut(fixture.ledger);
      let cutMs: number | undefined;
      for (const server of servers) {
        server.machine.logger = reportReader(desk, server, (timeMs) => (cutMs = timeMs));
        server.loseDisk();
      }
      await world.sleep(lateRequestMs + bucket.server.slowMs);
      desk.queue?.endLife();
      // A failed upload can leave a damaged point. A restore refuses it, and names the one before it.
      const points = usablePoints(fixture).filter(
        (point) => confirmed.includes(point.number) || !bucket.isDamaged(point),
      );
      const source = choose(points, fixture);
      fixture.note(`restores ${source}`);
      for (const server of servers) {
        server.settings = [...server.settings.filter((one) => !one.startsWith(setting)), setting + source];
        server.startAtOnce();
      }
      await untilAllLead(fixture);
      if (cutMs === undefined) fixture.count('restore of a point that is no cut');
      else fixture.count('transaction before the restore of a cut', cut.check(cutMs));
      for (const history of fixture.ledger.histories) history.excuses.revoke('named loss');
      fixture.count(source === 'latest' ? 'restore' : 'restore of an older point');
      await tidyUp(desk);
      if (desk.queue !== undefined) await takeLetters(desk, true);
    });

const nameOf = ({ clusterId, number }: PointOfCluster): string => `${clusterId}@${number}`;

export const restoreNewest: Action = restore((points, { bucket }) =>
  points.at(-1)!.key === bucket.points.at(-1)!.key ? 'latest' : nameOf(points.at(-1)!),
);

export const restoreOlder: Action = restore((points, { prng }) =>
  nameOf(prng.pick(points.length > 1 ? points.slice(0, -1) : points)),
);
