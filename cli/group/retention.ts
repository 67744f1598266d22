/** The part of `caudal group describe` about records that will expire unread, or have. */
import type { PartitionRetention } from '../../client/groups/group-retention.ts';
import { table } from '../terminal/table.ts';

const timeOf = (ms: number): string | null => (ms < 0 ? null : new Date(ms).toJSON());

const expiryOf = ({ expiresInSeconds: seconds }: PartitionRetention): number | null =>
  seconds < 0 || seconds === Infinity ? null : seconds;

const lossesOf = ({ losses }: PartitionRetention) =>
  losses.map((loss) => ({
    firstOffset: loss.fromOffset,
    lastOffset: loss.endOffset - 1,
    writtenFrom: timeOf(loss.firstTimestamp),
    writtenUntil: timeOf(loss.lastTimestamp),
    expiredAt: timeOf(loss.expiredAt),
  }));

const notable = (all: readonly PartitionRetention[]): readonly PartitionRetention[] =>
  all.filter((one) => expiryOf(one) !== null || one.lostRecords > 0);

export const retentionValue = (all: readonly PartitionRetention[]): readonly object[] =>
  notable(all).map((one) => ({ ...one, expiresInSeconds: expiryOf(one), losses: lossesOf(one) }));

/** Empty if no records are in danger or lost. */
export function retentionText(all: readonly PartitionRetention[]): string {
  const rows = notable(all).map((one) => [one.topic, one.partition, expiryOf(one) ?? '-', one.lostRecords]);
  if (rows.length === 0) return '';
  const summary = table(['TOPIC', 'PARTITION', 'UNREAD-EXPIRE-IN-SECONDS', 'LOST-RECORDS'], rows);
  const losses = all.flatMap((one) =>
    lossesOf(one).map((loss) => [
      one.topic,
      one.partition,
      ...Object.values(loss).map((cell) => cell ?? '-'),
    ]),
  );
  const header = [
    'TOPIC',
    'PARTITION',
    'FIRST-LOST',
    'LAST-LOST',
    'WRITTEN-FROM',
    'WRITTEN-UNTIL',
    'EXPIRED-AT',
  ];
  return `\n${summary}${losses.length === 0 ? '' : `\n${table(header, losses)}`}`;
}
