/** `caudal restore run` */
import { restoreGapWarning } from '../../common/admin-api/repair-advice.ts';
import { restoreFolder, type RestoreResult } from '../../broker/features/backups/real/restore.ts';
import { printable } from '../../common/base/printable.ts';
import { resumeClusterCommand } from '../../common/admin-api/retention-pause.ts';
import { printMessage, UsageError } from '../terminal/failure.ts';
import { render } from '../terminal/render.ts';
import { bucketArguments, type BucketOptions } from './bucket-options.ts';
import { choiceText, uncutRisk } from './point-text.ts';
import type { AskedTime } from './point-time.ts';
import { withProgress } from './progress.ts';

export interface RunOptions extends BucketOptions {
  readonly at?: AskedTime;
  readonly dataDir?: string;
  readonly nodeId?: number;
  readonly brokers?: readonly number[];
  readonly emptyTopic?: readonly string[];
  readonly takeOver?: string;
  readonly cloneFrom?: string;
  readonly cloneEndpoint?: string;
  readonly cloneRegion?: string;
  readonly cloneCredentials?: string;
}

const gapNote = `Each partition will skip at least 10,000 offsets, so that no new record gets a lost one. To change that, start the brokers with caudal.log.offset.gap.\n${restoreGapWarning}`;

/** The JSON output has all. */
const listedMax = 20;

const listed = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0
    ? []
    : [
        title,
        ...lines.slice(0, listedMax).map((line) => `  ${line}`),
        ...(lines.length > listedMax ? [`  and ${lines.length - listedMax} more`] : []),
      ];

function textOf(result: RestoreResult, isByTime: boolean): string {
  const { clusterId, topics, partitions, reachesUpTo, dataDir, nodeId, cloneOf, point, askedTime } = result;
  const others = result.brokers.filter((id) => id !== nodeId);
  const lines = [
    `${cloneOf === null ? 'Restored' : `Cloned ${cloneOf} as`} cluster ${clusterId}. Topics: ${topics}, partitions: ${partitions}.`,
    ...(askedTime === undefined ? [] : [choiceText(point!, Date.parse(reachesUpTo), Date.parse(askedTime))]),
    `The data reaches up to ${reachesUpTo}.${isByTime ? '' : ` Tiered topics${result.isCut ? ' without transactions' : ''} may have newer records too.`}`,
    `The restore point was written by ${result.writer}.`,
    ...listed(
      'These partitions are older. Groups that are ahead of them continue at their end:',
      result.olderPartitions.map((one) => `${one.partition}: ${one.reachesUpTo ?? 'was never saved'}`),
    ),
    ...listed('These topics come back without their records, at their old end offsets:', result.emptyTopics),
    ...(result.incompletePartitions === undefined
      ? []
      : [`Partitions that lack records of the point: ${result.incompletePartitions}.`]),
    ...listed(
      'These offsets are no longer in the bucket:',
      result.missingRecords.map(({ partition, from, end }) => `${partition}: ${from} to ${end - 1}`),
    ),
    ...(result.missingRecords.length > 0 && cloneOf === null
      ? [
          'The point may still have some of them. Once the cluster runs, try `caudal restore topic NAME --point NUMBER --as OTHER --allow-missing`.',
        ]
      : []),
    ...listed(
      'These newer offsets are not restored, because their objects are damaged or may have another history:',
      result.unusedRecords.map(({ partition, from, end }) => `${partition}: ${from} to ${end - 1}`),
    ),
    ...(result.isRetentionPaused
      ? [
          `Retention by time is paused, so that the restored records do not expire. To resume it, run \`${resumeClusterCommand}\`.`,
        ]
      : []),
    `Start broker ${nodeId} on ${dataDir}, ${cloneOf === null ? 'with the settings of this bucket' : 'with its own bucket if it has one, and never with that of the source'}.`,
    ...(others.length === 0
      ? []
      : [`Start the other brokers (${others.join(', ')}) with empty folders. Each downloads its replicas.`]),
    ...(cloneOf === null ? ['Then restart all producers.', gapNote] : []),
  ];
  return lines.map((line) => `${printable(line)}\n`).join('');
}

function cloneSettings(source: string, options: RunOptions): Record<string, string | undefined> {
  const { cloneFrom, cloneEndpoint, cloneRegion, cloneCredentials } = options;
  if (cloneFrom === undefined) {
    if ((cloneEndpoint ?? cloneRegion ?? cloneCredentials) !== undefined)
      throw new UsageError('--clone-endpoint, --clone-region and --clone-credentials need --clone-from');
    return {};
  }
  const hasBucket = (options.bucket ?? options.config) !== undefined;
  const isOtherCloud =
    options.bucket !== undefined && options.bucket.split(':')[0] !== cloneFrom.split(':')[0];
  return {
    'caudal.remote.clone.url': cloneFrom,
    'caudal.remote.clone.point': source,
    'caudal.remote.clone.endpoint': cloneEndpoint ?? (isOtherCloud ? undefined : options.endpoint),
    'caudal.remote.clone.region': cloneRegion,
    'caudal.remote.clone.credentials': cloneCredentials,
    ...(!hasBucket && { 'caudal.remote.endpoint': undefined }),
  };
}

export async function runCommand(cluster: string, options: RunOptions): Promise<void> {
  if (options.at !== undefined && cluster.includes('@'))
    throw new UsageError('name the point either with --at or after the @, not with both');
  const source = options.at === undefined ? cluster : `${cluster}@${options.at.setting}`;
  const given = bucketArguments(options, {
    'log.dirs': options.dataDir,
    'node.id': options.nodeId?.toString(),
    'caudal.remote.restore.brokers': options.brokers?.join(),
    'caudal.remote.restore.takeover': options.takeOver,
    ...cloneSettings(source, options),
  });
  const emptyTopics = options.emptyTopic ?? [];
  const result = await withProgress((onProgress) =>
    restoreFolder({ ...given, origin: source, emptyTopics, onProgress }),
  );
  const isByTime = /@(timestamp|duration):/.test(source);
  if (!result.isCut) printMessage(`The restore point is not one cut, so it ${uncutRisk}.`);
  process.stdout.write(
    await render(options.output, {
      value: result,
      names: () => [result.clusterId],
      text: () => textOf(result, isByTime),
    }),
  );
}
