/** Formats the load of the brokers, and the work of the balancer with its reasons. */
import {
  busyShareMin,
  highBusyShare,
  highestShareOf,
  isFarAboveMean,
  overloadedWaitShare,
  percentText,
  waitShareOf,
} from '../../common/admin-api/balance.ts';
import { printable } from '../../common/base/printable.ts';
import { sizeText } from '../../common/base/text/size-text.ts';
import type {
  DescribeBalanceResponse,
  DescribeBalanceResponseBroker,
  DescribeBalanceResponseHotPartition,
  DescribeBalanceResponseMove,
  DescribeBalanceResponseWait,
} from '../../common/protocol/generated/describe-balance.ts';
import { type Cell, table } from '../terminal/table.ts';

const barWidth = 10;
/** Without `--output wide`, the status lists only a few moves that do not run, and only those that have ended lately. */
const brief = { rowsMax: 5, ageMs: 900_000 } as const;

export const perSecondText = (bytes: number): string => `${sizeText(Math.round(bytes))}/s`;

export const diskText = (usedBytes: number, totalBytes: number): string =>
  usedBytes < 0 || totalBytes <= 0 ? '-' : percentText(usedBytes / totalBytes);

export const changeText = ({
  before,
  after,
}: Pick<DescribeBalanceResponseMove, 'before' | 'after'>): string => `${before.join()} -> ${after.join()}`;

export const reasonText = ({ reason, message }: DescribeBalanceResponseMove): string =>
  `${reason}: ${message}`;

function busyText(share: number): string {
  const bar = '#'.repeat(Math.round(barWidth * Math.min(1, share))).padEnd(barWidth, '.');
  return `${bar} ${percentText(share).padStart(4)}`;
}

/** Release 0.5.0 reports neither the busy share of the disk nor the wait share. */
const shareText = (share: number): string => (share < 0 ? '-' : percentText(share));

const isOverloaded = (broker: DescribeBalanceResponseBroker): boolean =>
  broker.isMeasured && waitShareOf(broker) > overloadedWaitShare;

/** `meanLevel` is the mean load for each core. */
function noteOf(broker: DescribeBalanceResponseBroker, meanLevel: number): string {
  const { isMeasured, load, capacity, isFilling, isDrained } = broker;
  if (!isMeasured) return 'not measured';
  const busyShare = highestShareOf(broker);
  const level = load / capacity;
  if (busyShare > busyShareMin && isFarAboveMean(level, meanLevel))
    return `HOT: ${(level / meanLevel).toFixed(1)} times the mean load`;
  if (busyShare > highBusyShare && !isOverloaded(broker)) return 'BUSY';
  return isFilling && !isDrained ? 'new: it gets its share' : '';
}

/** Returns no block if no broker has reported its load. */
export function loadBlocks({ brokers }: DescribeBalanceResponse): string[] {
  const measured = brokers.filter(({ isMeasured }) => isMeasured);
  if (measured.length === 0) return [];
  const total = measured.reduce((sum, { load }) => sum + load, 0);
  const meanLevel = total / measured.reduce((sum, { capacity }) => sum + capacity, 0);
  const rows = brokers
    .toSorted((one, other) => one.brokerId - other.brokerId)
    .map((broker): Cell[] => {
      const { brokerId, busyShare, load, busiest } = broker;
      const disk = diskText(broker.usedBytes, broker.totalBytes);
      const note = [
        broker.isDrained ? 'drained' : '',
        isOverloaded(broker) ? 'OVERLOADED' : '',
        broker.speed < 1 ? `slow: it counts as ${percentText(broker.speed)} of its size` : '',
        noteOf(broker, meanLevel),
      ]
        .filter(Boolean)
        .join(', ');
      if (!broker.isMeasured) return [brokerId, '-', '-', '-', '-', '-', disk, '-', note];
      const [first] = busiest;
      return [
        brokerId,
        busyText(busyShare),
        shareText(broker.diskBusyShare),
        shareText(broker.waitShare),
        perSecondText(load),
        total > 0 ? percentText(load / total) : '-',
        disk,
        first === undefined ? '-' : `${first.topic}-${first.partition} (${percentText(first.load / load)})`,
        note,
      ];
    });
  return [table(['BROKER', 'BUSY', 'IO', 'WAIT', 'LOAD', 'SHARE', 'DISK', 'BUSIEST', 'NOTE'], rows)];
}

export function waitText({
  partitions,
  brokerId,
  topic,
  partition,
  message,
}: DescribeBalanceResponseWait): string {
  const place = brokerId < 0 ? '' : ` on broker ${brokerId}`;
  const example = topic === '' ? '' : `, such as ${topic}-${partition}`;
  return printable(`Partitions${place} that cannot move: ${partitions}${example}. ${message}`);
}

function hotText({
  topic,
  partition,
  share,
  brokerId,
  client,
  cure,
}: DescribeBalanceResponseHotPartition): string {
  const cause = `Partition ${topic}-${partition} is hot: it causes ${percentText(share)} of the load of broker ${brokerId}, so no move helps.`;
  const source = client === null ? '' : ` The largest client of its topic is "${client}".`;
  return `${printable(cause + source)}\n${printable(cure)}\n`;
}

function moveTable(moves: readonly DescribeBalanceResponseMove[], isWide: boolean): string {
  const shown = isWide ? moves : moves.slice(0, brief.rowsMax);
  if (shown.length === 0) return '';
  const rows = shown.map((move) => [
    move.topic,
    move.partition,
    changeText(move),
    move.state,
    reasonText(move),
  ]);
  const more = shown.length < moves.length ? 'Add -o wide to see more.\n' : '';
  return table(['TOPIC', 'PARTITION', 'REPLICAS', 'STATE', 'REASON'], rows) + more;
}

/** Returns no block for a calm cluster. The running moves have their own table, with their progress. */
export function balancerBlocks(balance: DescribeBalanceResponse, isWide: boolean): string[] {
  const { moves, plannedMoves, plannedBytes, requestedMoves, waits, unequalRacks } = balance;
  const inState = (...states: string[]): DescribeBalanceResponseMove[] =>
    moves.filter(({ state }) => states.includes(state));
  const ended = inState('done', 'cancelled').filter(({ ageMs }) => isWide || ageMs < brief.ageMs);
  const suggested = inState('suggested');
  return [
    plannedMoves > 0 &&
      `Moves that wait for their turn: ${plannedMoves}, with ${sizeText(plannedBytes)} to copy\n${moveTable(inState('planned'), isWide)}`,
    requestedMoves > 0 &&
      `A rebalance runs. Moves left: ${requestedMoves}. Follow it with \`caudal cluster rebalance --follow\`.\n`,
    ended.length > 0 && `The latest moves that have ended:\n${moveTable(ended, isWide)}`,
    waits.length > 0 && waits.map((wait) => `${waitText(wait)}\n`).join(''),
    ...balance.hotPartitions.map(hotText),
    unequalRacks !== null && `${printable(unequalRacks)}\n`,
    suggested.length > 0 &&
      `This cluster balances by count. After \`caudal broker alter default --config caudal.balance.by=load\`, it would move:\n${moveTable(suggested, isWide)}`,
  ].filter((block) => block !== false);
}
