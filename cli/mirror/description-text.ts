/**
 * The text of `caudal mirror describe`. It begins with the state and the lag, and goes on with what needs a person.
 *
 * Invariants:
 * - Without `isWide`, the number of lines does not grow with the number of topics or groups.
 * - Names and messages come from the source cluster, so each passes `printable` or a table.
 */
import { printable } from '../../common/base/printable.ts';
import {
  forwardsWrites,
  hasLeftMirror,
  isInTransition,
  type MirroredTopicView,
  type MirrorRemark,
  type MirrorView,
} from '../../client/admin/mirrors.ts';
import { countText } from '../terminal/progress.ts';
import { type Cell, table } from '../terminal/table.ts';
import { remarksBlock, remarksText } from './remarks.ts';
import { commandText, counted, lagText, lagTimeText, phaseTexts, someOf } from './words.ts';

const rowsMax = 10;

function shortTable(header: readonly string[], rows: readonly (readonly Cell[])[], isWide: boolean): string {
  const shown = isWide ? rows : rows.slice(0, rowsMax);
  const more = rows.length - shown.length;
  return `${table(header, shown)}${more > 0 ? `and ${countText(more)} more; -o wide shows all\n` : ''}`;
}

/** Returns a text such as `3 (2 copying, 1 promoted)`. */
function tallyText(words: readonly string[]): string {
  const parts = [...Map.groupBy(words, (word) => word)].map(
    ([word, same]) => `${countText(same.length)} ${word}`,
  );
  return words.length === 0 ? 'none' : `${countText(words.length)} (${parts.join(', ')})`;
}

function writesText(mirror: MirrorView): string {
  if (!forwardsWrites(mirror)) return 'refused until the promotion';
  const { forwardedRecords, forwardErrors } = mirror;
  return `forwarded to the source cluster (${counted(forwardedRecords, 'record')}, ${counted(forwardErrors, 'error')})`;
}

function summaryText(mirror: MirrorView): string {
  const { configs, topics, groups, sourceClusterId } = mirror;
  const isCopied = topics.some((topic) => !hasLeftMirror(topic));
  const rate = Number(configs['caudal.rate.bytes'] ?? -1);
  const rows = [
    ['MIRROR', mirror.name],
    ['STATE', mirror.state],
    [
      'SOURCE',
      `${configs['bootstrap.servers']}${sourceClusterId === null ? '' : ` (cluster ${sourceClusterId})`}`,
    ],
    ['TOPICS', tallyText(topics.map(phaseTexts(mirror)))],
    ['GROUPS', tallyText(groups.map(({ state }) => state))],
    ...(isCopied ? [['LAG', lagText(mirror)]] : []),
    ...(isCopied ? [['WRITES', writesText(mirror)]] : []),
    ...(isCopied && rate > 0 ? [['LIMIT', `${countText(rate)} bytes a second`]] : []),
  ];
  return rows.map(([label, text]) => `${label!.padEnd(8)}${printable(text!)}\n`).join('');
}

/** Returns the reasons why the last promotion of these topics was given up. */
export const givenUpText = (topics: readonly MirroredTopicView[], isWide: boolean): string =>
  [...Map.groupBy(topics, ({ promotionProblem }) => promotionProblem)]
    .flatMap(([problem, same]) => {
      const names = someOf(
        same.map(({ name }) => name),
        isWide,
      );
      return problem === null ? [] : `The last promotion of ${names} was given up: ${printable(problem)}\n`;
    })
    .slice(0, isWide ? Infinity : rowsMax)
    .join('');

function promotionText({ name, topics, problems }: MirrorView, isWide: boolean): string {
  const candidates = topics.filter(
    (topic) => !hasLeftMirror(topic) && !isInTransition(topic) && topic.phase !== 'cutting',
  );
  if (candidates.length === 0) return '';
  const blocked = candidates.filter(({ blockers }) => blockers.length > 0);
  const blockers = blocked.flatMap((topic) => topic.blockers.map((one) => ({ ...one, topic: topic.name })));
  const keyOf = ({ cause, topic }: MirrorRemark): string => `${cause} ${topic ?? ''}`;
  const problemKeys = new Set(problems.map(keyOf));
  const isProblem = (blocker: MirrorRemark): boolean =>
    problemKeys.has(keyOf(blocker)) || problemKeys.has(keyOf({ ...blocker, topic: null }));
  const shownAbove = new Set(blockers.filter(isProblem).map(({ cause }) => cause));
  const problemsLine = shownAbove.size === 0 ? '' : `  ${someOf([...shownAbove], true)} (see above)\n`;
  const others = blockers.filter((blocker) => !isProblem(blocker));
  const now =
    blocked.length === 0
      ? `Nothing blocks a promotion. ${commandText('promote', name, '--dry-run')} shows its plan.\n`
      : `A promotion is blocked for ${countText(blocked.length)} of ${counted(candidates.length, 'topic')}:\n${problemsLine}${remarksText(others, { isWide, adviseOn: name })}`;
  return now + givenUpText(candidates, isWide);
}

function groupsText({ groups }: MirrorView, isWide: boolean): string {
  const shown = isWide ? groups : groups.filter(({ message }) => message !== '');
  if (shown.length === 0) return '';
  const rows = shown.map(({ groupId, state, sourceMembers, message }) => [
    groupId,
    state,
    sourceMembers ?? 'unknown',
    message,
  ]);
  const title = isWide ? 'Groups:' : 'Groups that wait or need attention:';
  return `${title}\n${shortTable(['GROUP', 'STATE', 'MEMBERS-AT-SOURCE', 'REASON'], rows, isWide)}`;
}

/** Topics whose lag is unknown come first, and those that are no longer copied come last. */
const urgencyOf = (topic: MirroredTopicView): number =>
  hasLeftMirror(topic) ? -1 : (topic.lagRecords ?? Number.MAX_SAFE_INTEGER);

function topicsTable(mirror: MirrorView, isWide: boolean): string {
  const { topics } = mirror;
  const phaseOf = phaseTexts(mirror);
  if (topics.length === 0) return '';
  const hasLoss = topics.some(({ lostOffsets }) => lostOffsets > 0);
  const rows = topics
    .toSorted((left, right) => urgencyOf(right) - urgencyOf(left))
    .map((topic) => [
      topic.name,
      phaseOf(topic),
      topic.partitionCount,
      ...(hasLeftMirror(topic) ? ['-', '-'] : [topic.lagRecords ?? 'unknown', lagTimeText(topic.lagMs)]),
      ...(hasLoss ? [topic.lostOffsets] : []),
    ]);
  const header = ['TOPIC', 'PHASE', 'PARTITIONS', 'LAG', 'LAG-TIME', ...(hasLoss ? ['LOST-OFFSETS'] : [])];
  return shortTable(header, rows, isWide);
}

function partitionsTable(topics: readonly MirroredTopicView[]): string {
  const rows = topics.flatMap((topic) =>
    topic.partitions.map(({ partition, endOffset, sourceEndOffset, lagMs, resetOffset }) => [
      topic.name,
      partition,
      endOffset ?? 'unknown',
      sourceEndOffset ?? 'unknown',
      resetOffset === null ? lagTimeText(lagMs) : '-',
      resetOffset ?? '-',
    ]),
  );
  const header = ['TOPIC', 'PARTITION', 'LOG-END', 'SOURCE-LOG-END', 'LAG-TIME', 'RESET-OFFSET'];
  return rows.length === 0 ? '' : table(header, rows);
}

export function abortedTable(aborted: MirrorView['abortedTransactions'], isWide: boolean): string {
  const rows = aborted.map(({ topic, partition, producerId, firstOffset }) => [
    topic,
    partition,
    producerId,
    firstOffset,
  ]);
  return shortTable(['TOPIC', 'PARTITION', 'PRODUCER-ID', 'FIRST-OFFSET'], rows, isWide);
}

function settingsText({ configs }: MirrorView): string {
  const lines = Object.entries(configs).map(
    ([name, value]) => `  ${printable(`${name}=${value ?? '(secret)'}`)}\n`,
  );
  return `Settings:\n${lines.join('')}`;
}

export function descriptionText(mirror: MirrorView, isWide: boolean): string {
  const { name, problems, topics, abortedTransactions: aborted } = mirror;
  return [
    summaryText(mirror),
    remarksBlock('Problems:', problems, { isWide, adviseOn: name }),
    promotionText(mirror, isWide),
    groupsText(mirror, isWide),
    topicsTable(mirror, isWide),
    partitionsTable(topics),
    aborted.length === 0 ? '' : `Transactions that were aborted:\n${abortedTable(aborted, isWide)}`,
    isWide ? settingsText(mirror) : '',
  ]
    .filter((block) => block !== '')
    .join('\n');
}
