/** A disk damages a partition or the write-ahead log of a stopped broker. The administrator runs `caudal repair`. */
import { readQuorum } from '../../../../broker/host/raft/quorum-recovery.ts';
import { readPoints } from '../../../../broker/log/files/checkpoint-journal.ts';
import { LogDirError } from '../../../../broker/log/files/log-dir.ts';
import { openWalFiles } from '../../../../broker/log/wal/wal-file.ts';
import { WalMemory } from '../../../../broker/log/wal/wal-reader.ts';
import { scanRing } from '../../../../broker/log/wal/wal-recovery.ts';
import { readIntactLog } from '../../../../broker/repair/intact-log.ts';
import { planPartitionRepair } from '../../../../broker/repair/partition-repair.ts';
import type { RepairContext, RepairPlan } from '../../../../broker/repair/repair.ts';
import { planWalRepair } from '../../../../broker/repair/wal-repair.ts';
import { unlimitedBudget } from '../../../../common/port/turn-budget.ts';
import { Violation } from '../../../support/violation.ts';
import type { SimServer } from '../../world/sim-server.ts';
import { valuesOnlyOn } from '../account/stored-values.ts';
import { type Fixture, insist } from '../fixture.ts';
import { replicaOn } from '../model/ledger.ts';
import type { PartitionHistory } from '../model/partition-history.ts';
import { destructiveFaults, rackFaultNames } from '../setup.ts';
import { type Action, withChangedHistory } from './desk.ts';
import { electWhereNeeded } from './elections.ts';

/** `server` leads the partition. It stays down afterwards. */
type RepairStory = (fixture: Fixture, server: SimServer, history: PartitionHistory) => Promise<void>;

const directory = '/data';
const longMs = 600_000;

function contextOf({ servers }: Fixture, server: SimServer): RepairContext {
  const { ports } = server.machine;
  const { image } = readQuorum({ ...ports, logDirectory: directory });
  return { ...ports, directory, nodeId: servers.indexOf(server) + 1, image, budget: unlimitedBudget };
}

async function invertByte({ disk }: RepairContext, path: string, position: number): Promise<void> {
  const file = disk.open(path, 'write');
  const byte = new Uint8Array(1);
  await file.read(byte, position);
  file.writeSync([Uint8Array.of(~byte[0]!)], position);
  await file.sync();
  file.close();
}

/** Returns the text of the plan. */
async function follow({ note }: Fixture, { lines, execute }: RepairPlan): Promise<string> {
  const text = lines.join(' | ');
  note(text);
  if (execute === undefined) throw new Violation(`a repair finds no damage: ${text}`);
  await execute();
  return text;
}

/** The command refuses while another replica has all records, so the followers fall behind first. */
async function stopAsLastInSync(
  fixture: Fixture,
  server: SimServer,
  history: PartitionHistory,
): Promise<void> {
  const unblocks = fixture.servers
    .filter((other) => replicaOn(other, history)?.follower !== undefined)
    .map(({ machine }) => fixture.blockReplication(machine, server.machine));
  if (unblocks.length > 0) await fixture.world.sleep(fixture.prng.between(5_000, 8_000));
  await server.keepDown();
  for (const unblock of unblocks) unblock();
}

const damagePartition: RepairStory = async (fixture, server, history) => {
  const { name, topicId, records } = history;
  await stopAsLastInSync(fixture, server, history);
  const context = contextOf(fixture, server);
  try {
    const { lines, execute } = await planPartitionRepair(context, name);
    if (execute !== undefined)
      throw new Violation(`a repair would change an intact log: ${lines.join(' | ')}`);
  } catch (error) {
    // A fault has moved the partition, or has interrupted the shutdown.
    if (!(error instanceof LogDirError)) throw error;
    return fixture.note(error.message);
  }
  const { logStartOffset } = (await readPoints(context))!.get(name)!;
  const { folder, segments } = await readIntactLog(context, `${directory}/${name}`, logStartOffset);
  if (segments.length === 0) return;
  const isOnlyHere = valuesOnlyOn(server, fixture);
  const segment = fixture.prng.pick(segments);
  await invertByte(context, `${folder}/${segment.name}`, segment.bytes - 1);
  const text = await follow(fixture, await planPartitionRepair(context, name));
  const from = Number(/\| Lost[^|]*: offsets (\d+)/.exec(text)?.[1] ?? Infinity);
  history.nameLoss(from);
  // An automatic election may have shortened the history since the broker stopped.
  const named = [records, history.records].flatMap((list) => list.slice(from));
  for (const record of named)
    if (record.batch.isControl || isOnlyHere(record.value ?? '', topicId)) record.fate ??= 'fault';
  fixture.count('repaired partition');
};

/** Returns false if the ring has only one group. Damage to the last one looks like a power cut. */
async function damageGroup({ prng }: Fixture, context: RepairContext): Promise<boolean> {
  const files = await openWalFiles(context.disk, `${directory}/wal`);
  const memory = new WalMemory(Math.max(...files.map(({ size }) => size)));
  const { live } = await scanRing(files, context.crc32c, memory);
  const places = live.flatMap(({ file, groups }) => groups.map(({ position }) => ({ file, position })));
  for (const { file } of files) file.close();
  if (places.length < 2) return false;
  const { file, position } = prng.pick(places.slice(0, -1));
  await invertByte(context, file.file.path, position);
  return true;
}

const damageWal: RepairStory = async (fixture, server) => {
  // The write-ahead log may have the only durable copy of a record.
  for (const listener of server.diskLossListeners) listener();
  if (fixture.prng.chance(0.5)) server.cutPower(longMs);
  else if (fixture.prng.chance(0.6)) server.kill(longMs);
  await server.keepDown();
  const context = contextOf(fixture, server);
  const points = await readPoints(context);
  if (!(await damageGroup(fixture, context))) return;
  const text = await follow(fixture, await planWalRepair(context));
  fixture.count('repaired write-ahead log');
  // The steps of this repair tell the administrator to repeat recent deletions.
  for (const history of fixture.ledger.histories) history.confirmedStart = 0;
  if (text.includes('no record is lost')) return;
  await fixture.until('a broker serves', () => fixture.brokers.length > 0);
  for (const { id, name, partitions } of fixture.topics)
    for (const [index, { replicas }] of partitions.entries()) {
      if (replicas.some((broker) => broker !== context.nodeId)) continue;
      const point = points?.get(`${name}-${index}`);
      fixture.ledger.of(id, index).nameLoss(point?.topicId === id ? point.offset : 0);
    }
};

const actionOf =
  (story: RepairStory): Action =>
  (desk) =>
    withChangedHistory(desk, async () => {
      const { fixture } = desk;
      const { prng, ledger, world } = fixture;
      // A repair needs free space, and the internal topics must survive it.
      await insist(
        fixture,
        'wait for all copies',
        async () => (await fixture.canLoseDisk()) && fixture.fullDiskUntilMs < world.timers.nowMs,
      );
      const topic = fixture.topicNamed(prng.pick(fixture.topicNames));
      const history = topic && ledger.of(topic.id, prng.below(topic.partitions.length));
      const server = history && ledger.leaderOf(history);
      if (history === undefined || server === undefined) return;
      fixture.sparedFaults = [...destructiveFaults, ...rackFaultNames, 'full disk'];
      fixture.note(`broker ${server.machine.address} stops for a repair`);
      await story(fixture, server, history);
      server.startAtOnce();
      await fixture.until('the repaired broker serves', () => server.serving !== undefined);
      await electWhereNeeded(desk);
      fixture.sparedFaults = [];
      for (const one of ledger.histories) one.excuses.revoke('named loss');
    });

export const damageAndRepairPartition: Action = actionOf(damagePartition);
export const damageAndRepairWal: Action = actionOf(damageWal);
