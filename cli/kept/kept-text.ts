/** Kept records as tables, and as values for JSON and YAML. */
import { type ListedKeptEntry, placeOf } from '../../client/kept/kept-list.ts';
import { type KeptRange, keptRanges } from '../../client/kept/kept-ranges.ts';
import { timeText } from '../commands/time.ts';
import { bytesText } from '../terminal/progress.ts';
import { type Cell, table } from '../terminal/table.ts';

const columns = [
  'TOPIC',
  'PARTITION',
  'OFFSETS',
  'FIRST-RECORD',
  'NEWEST-RECORD',
  'REASON',
  'KEPT-UNTIL',
  'WHERE',
];

const secondText = (ms: number): string => (ms < 0 ? '-' : timeText(ms).replace(/\.\d+Z$/, 'Z'));

const offsetsText = ({ startOffset, endOffset }: ListedKeptEntry | KeptRange): string =>
  `${startOffset}-${endOffset - 1}`;

const cellsOf = (kept: ListedKeptEntry | KeptRange): Cell[] => [
  kept.topic,
  kept.partition,
  offsetsText(kept),
  secondText(kept.firstTimestamp),
  secondText(kept.maxTimestamp),
  kept.reason,
  secondText(kept.expiresAtMs),
];

function whereText({ brokerIds, isInBucket }: KeptRange): string {
  const brokers = `${brokerIds.length === 1 ? 'broker' : 'brokers'} ${brokerIds.join(',')}`;
  return [...(brokerIds.length > 0 ? [brokers] : []), ...(isInBucket ? ['bucket'] : [])].join(', ');
}

/** The wide table has a row for each copy. */
export function keptTable(entries: readonly ListedKeptEntry[], isWide: boolean): string {
  if (!isWide)
    return table(
      columns,
      keptRanges(entries).map((range) => [...cellsOf(range), whereText(range)]),
    );
  return table(
    [...columns, 'EPOCH', 'SIZE', 'KEPT-SINCE', 'TOPIC-ID'],
    entries.map((entry) => [
      ...cellsOf(entry),
      placeOf(entry),
      entry.leaderEpoch,
      bytesText(entry.bytes),
      secondText(entry.keptAtMs),
      entry.topicId,
    ]),
  );
}

export const entryValue = (entry: ListedKeptEntry): object => ({
  topic: entry.topic,
  topicId: entry.topicId,
  partition: entry.partition,
  firstOffset: entry.startOffset,
  lastOffset: entry.endOffset - 1,
  leaderEpoch: entry.leaderEpoch,
  firstTimestamp: entry.firstTimestamp < 0 ? null : entry.firstTimestamp,
  maxTimestamp: entry.maxTimestamp < 0 ? null : entry.maxTimestamp,
  bytes: entry.bytes,
  reason: entry.reason,
  isRoutine: entry.isRoutine,
  keptAtMs: entry.keptAtMs,
  expiresAtMs: entry.expiresAtMs,
  place: entry.place,
  broker: entry.place === 'disk' ? entry.brokerId : null,
});

export const topicNames = (entries: readonly ListedKeptEntry[]): string[] => [
  ...new Set(entries.map(({ topic }) => topic)),
];
