/** `caudal restore topic`: restores one topic, lists the points that have it, or cancels its restore. */
import { restoreGapWarning } from '../../common/admin-api/repair-advice.ts';
import { type RestoredGroup, restoreGroupOffsets } from '../../client/groups/restored-groups.ts';
import {
  cancelTopicRestore,
  EarlyTimeError,
  type MissingOffsets,
  MissingRecordsError,
  type RestoredTopic,
  restoreTopic,
  savedTopics,
  type TopicInPoint,
  topicPointAt,
  TopicRestoreError,
  type TopicRestoreProgress,
} from '../../client/admin/topic-restore.ts';
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, KafkaClientError } from '../../client/errors.ts';
import { figuresText } from '../../common/admin-api/backup-progress.ts';
import { printable } from '../../common/base/printable.ts';
import { resumeTopicCommand } from '../../common/admin-api/retention-pause.ts';
import { PaceMeter } from '../../common/flow/pace-meter.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import { CommandError, printMessage } from '../terminal/failure.ts';
import { countText } from '../terminal/progress.ts';
import { type OutputForm, render } from '../terminal/render.ts';
import { shellWord } from '../terminal/shell-word.ts';
import { table } from '../terminal/table.ts';
import { ageText, choiceText, uncutRisk } from './point-text.ts';
import type { AskedTime } from './point-time.ts';
import { withProgress } from './progress.ts';
import { listEndsWithGaps } from '../../client/offsets.ts';

export interface RestoreTopicOptions {
  readonly point?: number;
  readonly at?: AskedTime;
  readonly as?: string;
  readonly id?: string;
  readonly config?: ReadonlyMap<string, string>;
  readonly allowMissing?: boolean;
  readonly list?: boolean;
  readonly cancel?: boolean;
  readonly output: OutputForm;
}

type PointRow = Omit<TopicInPoint, 'timeMs' | 'newestMs' | 'missingOffsets'> & { readonly time: string };

const isoTime = (ms: number): string => new Date(ms).toISOString();

const missingLine = ({ partition, from, end }: MissingOffsets): string =>
  `partition ${partition}: offsets ${from} to ${end - 1}`;

function progressText(
  { plan, restoredOffsets: done, totalOffsets: total, problem }: TopicRestoreProgress,
  meter: PaceMeter,
): string {
  if (plan === undefined) return 'looking for the records in the bucket';
  const counts = figuresText({ kind: 'topic', done, total, ...meter.pace(done, total) });
  return `restoring ${plan.name} from point ${plan.point}: ${counts}${problem === '' ? '' : `; ${problem}`}`;
}

function groupText(topic: string, { groupId, offsets, problem }: RestoredGroup): string {
  if (problem === null) return `Group ${printable(groupId)} continues at its offsets of the point.`;
  const rows = offsets.map(({ partition, offset }) => `${topic},${partition},${offset}`).join(' ');
  return [
    `The offsets of group ${printable(groupId)} are not set: ${printable(problem)}. To set them, stop its members and run:`,
    String.raw`  printf '%s\n' ${rows} | caudal group reset --from-file - --execute -- ${shellWord(groupId)}`,
  ].join('\n');
}

/** Null if the offsets cannot be read. The topic is restored by then, so the command still prints its result. */
async function groupsOf(cluster: Cluster, restored: RestoredTopic): Promise<RestoredGroup[] | null> {
  try {
    return await restoreGroupOffsets(cluster, restored);
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    printMessage(
      `the offsets of groups are not restored; set them with 'caudal group reset': ${error.message}`,
    );
    return null;
  }
}

const pointRowOf = ({ point, timeMs, topicId, isDeleted, partitions, offsets }: TopicInPoint): PointRow => ({
  point,
  time: isoTime(timeMs),
  topicId,
  isDeleted,
  partitions,
  offsets,
});

/** The other topics that had the name, each in its newest point. Null if the points cannot be read. */
async function otherTopicsOf(cluster: Cluster, restored: RestoredTopic): Promise<PointRow[] | null> {
  try {
    const others = (await savedTopics(cluster, restored.source)).filter(
      ({ topicId }) => topicId !== restored.sourceTopicId && topicId !== restored.topicId,
    );
    return Array.from(Map.groupBy(others, ({ topicId }) => topicId).values(), ([newest]) =>
      pointRowOf(newest!),
    );
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    printMessage(`other topics may have had this name; look for them with --list: ${error.message}`);
    return null;
  }
}

function otherTopicText(name: string, { topicId, offsets, point, time }: PointRow): string {
  const size = `${countText(offsets)} ${offsets === 1 ? 'offset' : 'offsets'}`;
  return [
    `Another topic named ${name}, with the ID ${topicId}, has ${size} in point ${point} of ${time}. To restore it, run:`,
    `  caudal restore topic --id ${topicId} --as NEW-NAME ${name.startsWith('-') ? '-- ' : ''}${name}`,
  ].join('\n');
}

const uncutNote = `The restored topic is not one cut, so it ${uncutRisk}. Either its point is none, or newer objects have extended it; --point restores a point without them.`;

/** Returns the size of the offset gap of each partition that has one. The restore has succeeded, so a failure here only hides them. */
async function gapSizesOf(cluster: Cluster, { name, source, partitions }: RestoredTopic): Promise<number[]> {
  if (name !== source) return [];
  const ends = await listEndsWithGaps(cluster, name, [...partitions.keys()]).catch((error: unknown) => {
    if (!(error instanceof KafkaClientError)) throw error;
  });
  return [...(ends?.values() ?? [])].flatMap(
    ({ gaps }) => gaps?.spans.map(({ from, end }) => end - from) ?? [],
  );
}

const readersNote = (gapSizes: readonly number[]): string =>
  gapSizes.length === 0
    ? 'A reader without a group, such as a Spark or Flink job, skips new records if it is beyond END. Move it back before it runs again.'
    : `Each partition skips at least ${countText(Math.min(...gapSizes))} offsets after END, so that no new record gets a lost one.\n${restoreGapWarning}`;

function resultText(
  restored: RestoredTopic,
  groups: readonly RestoredGroup[],
  otherTopics: readonly PointRow[],
  gapSizes: readonly number[],
): string {
  const { name, source, point, timeMs, replicationFactor, wasFolding, partitions, missing } = restored;
  const rows = partitions.map((one) => [
    one.partition,
    one.startOffset,
    one.endOffset,
    one.timeMs === 0 ? 'never' : isoTime(one.timeMs),
  ]);
  const notes = [
    ...missing.map((one) => `Not restored: ${missingLine(one)}.`),
    ...(wasFolding
      ? ['The point was written during a fold, so a key may have records in two partitions.']
      : []),
    ...(restored.isRetentionPaused
      ? [
          `Retention by time is paused, so that the restored records do not expire. To resume it, run:\n  ${resumeTopicCommand(name)}`,
        ]
      : []),
    ...(name === source ? [readersNote(gapSizes)] : []),
    ...groups.map((group) => groupText(name, group)),
    ...otherTopics.map((other) => otherTopicText(source, other)),
  ];
  return [
    `Restored ${source}${name === source ? '' : ` as ${name}`} from restore point ${point} of ${isoTime(timeMs)}.`,
    ` Replication factor: ${replicationFactor}.\n`,
    table(['PARTITION', 'START', 'END', 'SAVED'], rows),
    ...notes.map((line) => `${line}\n`),
  ].join('');
}

function explained(error: unknown): unknown {
  if (error instanceof MissingRecordsError) {
    for (const one of error.missing) printMessage(`cannot be restored: ${missingLine(one)}`);
    return new CommandError(
      `${error.message}; nothing was created; pass --allow-missing to restore the rest`,
    );
  }
  if (error instanceof EarlyTimeError)
    return new CommandError(
      `${error.message} for ${isoTime(error.atMs)}; the oldest is point ${error.oldest.point} of ${isoTime(error.oldest.timeMs)}`,
    );
  if (error instanceof TopicRestoreError) return new CommandError(error.message);
  if (error instanceof ApiError && error.code === errorCode.TOPIC_ALREADY_EXISTS)
    return new CommandError(
      `${error.detail} A restore never overwrites a topic; choose another name with --as.`,
    );
  return error;
}

/** A restore can take hours, so the choice of a time is shown before it begins. */
async function pointOf(
  cluster: Cluster,
  topic: string,
  options: RestoreTopicOptions,
): Promise<number | undefined> {
  const { as, at, id: topicId } = options;
  if (at === undefined) return options.point;
  const { point, timeMs } = await topicPointAt(cluster, { topic, as, topicId }, at.timeMs);
  printMessage(choiceText(point, timeMs, at.timeMs));
  return point;
}

async function restore(
  cluster: Cluster,
  topic: string,
  options: RestoreTopicOptions,
): Promise<RestoredTopic> {
  const { as, id: topicId, allowMissing: allowsMissing, config: configs } = options;
  const point = await pointOf(cluster, topic, options);
  const meter = new PaceMeter(cluster.ports.clock);
  return withProgress((show) =>
    restoreTopic(cluster, { topic, as, point, topicId, allowsMissing, configs }, (progress) => {
      if (progress.plan !== undefined) meter.sample(progress.restoredOffsets);
      show(() => progressText(progress, meter));
    }),
  );
}

async function restoreCommand(cluster: Cluster, topic: string, options: RestoreTopicOptions): Promise<void> {
  const { at } = options;
  const restored = await restore(cluster, topic, options).catch((error: unknown) => {
    throw explained(error);
  });
  if (!restored.isCut) printMessage(uncutNote);
  const groups = await groupsOf(cluster, restored);
  const otherTopics = await otherTopicsOf(cluster, restored);
  const gapSizes = await gapSizesOf(cluster, restored);
  const { timeMs, partitions, ...rest } = restored;
  const value = {
    ...rest,
    time: isoTime(timeMs),
    ...(at && { askedTime: isoTime(at.timeMs), olderByMs: at.timeMs - timeMs }),
    partitions: partitions.map(({ timeMs: savedMs, ...one }) => ({
      ...one,
      time: savedMs === 0 ? null : isoTime(savedMs),
    })),
    groups,
    otherTopics,
  };
  process.stdout.write(
    await render(options.output, {
      value,
      names: () => [restored.name],
      text: () => resultText(restored, groups ?? [], otherTopics ?? [], gapSizes),
    }),
  );
}

async function listCommand(cluster: Cluster, topic: string, output: OutputForm): Promise<void> {
  const points = (await savedTopics(cluster, topic, true)).map((one) => ({
    ...pointRowOf(one),
    missingOffsets: one.missingOffsets < 0 ? null : one.missingOffsets,
  }));
  const rows = points.map((one) => [
    one.point,
    one.time,
    one.partitions,
    one.offsets,
    one.isDeleted ? 'deleted' : 'in use',
    one.topicId,
    ageText(Date.now() - Date.parse(one.time)),
    one.missingOffsets ?? 'unknown',
  ]);
  process.stdout.write(
    await render(output, {
      value: points,
      names: () => points.map(({ point }) => String(point)),
      text: () =>
        rows.length === 0
          ? 'No restore point has a topic of this name.\n'
          : table(
              [
                'POINT',
                'TIME',
                'PARTITIONS',
                'OFFSETS',
                'AT-THAT-TIME',
                'TOPIC-ID',
                'AGE',
                'MISSING-OFFSETS',
              ],
              rows,
            ),
    }),
  );
}

async function cancelCommand(cluster: Cluster, name: string, output: OutputForm): Promise<void> {
  if (!(await cancelTopicRestore(cluster, name)))
    throw new CommandError(`no restore to the name ${name} is running`);
  const text = (): string => `Cancelled the restore of ${name}.\n`;
  process.stdout.write(
    await render(output, { value: { name, isCancelled: true }, names: () => [name], text }),
  );
}

export function topicCommand(cluster: Cluster, topic: string, options: RestoreTopicOptions): Promise<void> {
  if (options.list === true) return listCommand(cluster, topic, options.output);
  if (options.cancel === true) return cancelCommand(cluster, options.as ?? topic, options.output);
  return restoreCommand(cluster, topic, options);
}
