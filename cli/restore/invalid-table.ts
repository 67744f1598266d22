/** The invalid objects of a bucket as text, for `caudal restore list`. */
import { type InvalidRow, isInternalTopic } from '../../broker/features/backups/real/invalid-objects.ts';
import { table } from '../terminal/table.ts';

const columns = ['CLUSTER', 'TOPIC', 'PARTITION', 'EPOCH', 'OFFSETS', 'KEPT UNTIL'];

function adviceFor(objects: readonly InvalidRow[]): string {
  const topics = [...new Set(objects.map(({ topic }) => topic))];
  const internal = topics.filter(isInternalTopic);
  return [
    'These records have left their logs.',
    internal.length < topics.length
      ? ' Save them with `caudal restore export TOPIC`.\nIn a running cluster, `caudal kept list` also has those on disks.\n'
      : '\n',
    internal.length > 0 ? `Internal topics need no export: ${internal.join(', ')}.\n` : '',
  ].join('');
}

function cellsOf(objects: readonly InvalidRow[]): (string | number)[] {
  const { clusterId, topic, partition, leaderEpoch, keptUntil } = objects[0]!;
  const first = objects.reduce((lowest, { firstOffset }) => Math.min(lowest, firstOffset), Infinity);
  const last = objects.reduce((highest, { lastOffset }) => Math.max(highest, lastOffset), 0);
  return [clusterId, topic, partition, leaderEpoch, `${first}-${last}`, keptUntil];
}

/** One row stands for the objects of a partition that have the same leader epoch and the same period. */
export function invalidTable(objects: readonly InvalidRow[]): string {
  const groups = Map.groupBy(objects, ({ clusterId, topicId, partition, leaderEpoch, keptUntil }) =>
    [clusterId, topicId, partition, leaderEpoch, keptUntil].join(' '),
  );
  const rows = Array.from(groups.values(), (group) => [...cellsOf(group), group.length]);
  return adviceFor(objects) + table([...columns, 'INVALID OBJECTS'], rows);
}

export function wideInvalidTable(objects: readonly InvalidRow[]): string {
  const rows = objects.map((object) => [...cellsOf([object]), object.key]);
  return adviceFor(objects) + table([...columns, 'INVALID OBJECT'], rows);
}
