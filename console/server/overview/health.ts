/** Says in one sentence what is wrong with a cluster, and why. The next steps are those of docs/runbook.md. */
import type { ClusterHealth, DiskUsage, HealthFinding } from '../../api/overview.ts';
import type { ClusterSnapshot } from '../sampler/snapshot.ts';
import type { ControllerFacts } from './controller-facts.ts';
import { diskUsageOf } from './disks.ts';

const freeSpace = 'Delete topics, reduce their retention, or enlarge the volume.';

/** The most urgent first. Each has its severity, the section of the runbook, and the next step. */
const advice = {
  'quorum-without-leader': [
    'critical',
    'The quorum has no majority',
    'Do not restart the remaining brokers. Start the missing ones.',
  ],
  'partitions-offline': [
    'critical',
    'A partition without a leader',
    'Start the brokers of their replicas. If their disks are lost, `caudal topic elect-leader TOPIC` shows which other replica would lead.',
  ],
  'disk-failed': [
    'critical',
    'The disk has failed',
    'Check the kernel log, repair or replace the disk, and restart the broker.',
  ],
  'disk-full': ['critical', 'The disk is full', `${freeSpace} No restart is needed.`],
  'under-replicated': [
    'warning',
    'Under-replicated for a long time',
    'Start each broker that is down. A broker that runs catches up by itself; if it does not, its log has the reason. Restart no other broker meanwhile.',
  ],
  'broker-down': [
    'warning',
    'A cluster',
    'Bring back each missing broker, even with an empty disk. The cluster then repairs itself.',
  ],
  'disk-nearly-full': ['warning', 'The disk is full', freeSpace],
} as const;

type HealthSource = Pick<ClusterSnapshot, 'brokers' | 'silent' | 'topics'>;

const counted = (count: number, one: string, many: string): string =>
  `${count.toLocaleString('en-US')} ${count === 1 ? one : many}`;

/** Such as `brokers 2 and 3 do`. */
function brokersText(ids: Iterable<number>, one = '', many = ''): string {
  const names = [...new Set(ids)].sort((left, right) => left - right).map(String);
  const list = new Intl.ListFormat('en').format(names);
  return (names.length === 1 ? `broker ${list} ${one}` : `brokers ${list} ${many}`).trimEnd();
}

export const brokerCountOf = ({ brokers, silent }: HealthSource): number =>
  new Set([...brokers.map(({ id }) => id), ...silent.map(({ brokerId }) => brokerId)]).size;

/** The brokers that each weak partition lacks. A replica that a move adds is not missing. */
function weakPartitions(
  { topics }: HealthSource,
  { moves = [] }: ControllerFacts,
  goneLeaders: Iterable<number>,
) {
  const gone = new Set(goneLeaders).add(-1);
  const adding = new Map(moves.map((move) => [`${move.partition} ${move.topic}`, move.adding]));
  const offline: (readonly number[])[] = [];
  const underReplicated: number[][] = [];
  for (const { name, partitions } of topics.values())
    for (const { partition, leader, replicas, isr } of partitions) {
      if (gone.has(leader)) offline.push(leader < 0 ? replicas : [leader]);
      if (gone.has(leader) || isr.length === replicas.length) continue;
      const added = adding.get(`${partition} ${name}`) ?? [];
      const missing = replicas.filter((id) => !isr.includes(id) && !added.includes(id));
      if (missing.length > 0) underReplicated.push(missing);
    }
  return { offline, underReplicated };
}

function summariesOf(
  source: HealthSource,
  facts: ControllerFacts,
): Record<keyof typeof advice, string | false> {
  const down = new Set(source.silent.map(({ brokerId }) => brokerId));
  const notAnswering = (ids: Iterable<number>): string => `${brokersText(ids, 'does', 'do')} not answer`;
  const causeOf = (lacking: readonly (readonly number[])[]): string => {
    const ids = new Set(lacking.flat());
    const absent = ids.intersection(down);
    return absent.size > 0 ? notAnswering(absent) : `${brokersText(ids, 'is', 'are')} not in sync`;
  };
  const lacksQuorum = facts.quorum === 'no-leader' && down.size > 0 && brokerCountOf(source) > 1;
  // Without a quorum, the metadata still names the leaders that are gone.
  const { offline, underReplicated } = weakPartitions(source, facts, lacksQuorum ? down : []);
  const disks = diskUsageOf(source);
  const ofDisks = (state: DiskUsage['state'], words: string): string | false => {
    const ids = disks.filter((disk) => disk.state === state).map(({ brokerId }) => brokerId);
    return ids.length > 0 && `A disk of ${brokersText(ids)} ${words}.`;
  };
  const isExplained = new Set([...offline, ...underReplicated].flat()).isSupersetOf(down);
  return {
    'quorum-without-leader':
      lacksQuorum && `The metadata quorum has no leader, because ${notAnswering(down)}.`,
    'partitions-offline':
      offline.length > 0 &&
      `${counted(offline.length, 'partition has', 'partitions have')} no leader, because ${causeOf(offline)}.`,
    'disk-failed': ofDisks('failed', 'has failed, and takes no writes'),
    'disk-full': ofDisks('full', 'is full'),
    'under-replicated':
      underReplicated.length > 0 &&
      `${counted(underReplicated.length, 'partition is', 'partitions are')} under-replicated, because ${causeOf(underReplicated)}.`,
    'broker-down': !isExplained && !lacksQuorum && `B${notAnswering(down).slice(1)}.`,
    'disk-nearly-full': ofDisks('nearly-full', 'is more than 90% full'),
  };
}

export function healthOf(source: HealthSource, facts: ControllerFacts): ClusterHealth {
  const summaries = summariesOf(source, facts);
  const findings = Object.entries(advice).flatMap(
    ([code, [severity, runbookSection, nextStep]]): HealthFinding[] => {
      const summary = summaries[code as keyof typeof advice];
      return summary === false ? [] : [{ code, severity, summary, nextStep, runbookSection }];
    },
  );
  const count = brokerCountOf(source);
  const brokers = count === 1 ? 'its broker answers' : `all ${count} brokers answer`;
  const well = `The cluster is healthy: ${brokers}, and all partitions are in sync.`;
  return { state: findings[0]?.severity ?? 'healthy', summary: findings[0]?.summary ?? well, findings };
}
