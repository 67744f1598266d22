/** The state of the whole cluster in one response. A value that is unknown is absent. */
import { Type } from 'typebox';

import type { BackupProgress } from '../../common/admin-api/backup-progress.ts';
import { type GroupSummary, groupSummarySchema } from './groups.ts';
import { type Gap, gapsSchema, type Series, seriesSchema } from './sampled.ts';
import { int64, part, schema, type Schema, text } from './schema.ts';

export interface AffectedTopic {
  readonly topic: string;
  readonly isInternal: boolean;
  readonly partitionCount: number;
  readonly partitions: number[];
}

export interface HealthFinding {
  readonly code: string;
  readonly severity: 'warning' | 'critical';
  readonly summary: string;
  readonly nextStep: string;
  readonly runbookSection: string;
  readonly topics?: AffectedTopic[] | undefined;
  readonly topicCount?: number | undefined;
}

export interface ClusterHealth {
  readonly state: 'healthy' | 'warning' | 'critical';
  readonly summary: string;
  readonly findings: HealthFinding[];
}

export const findingSchema: Schema<HealthFinding> = schema(
  Type.Object({
    code: Type.String({
      description:
        'quorum-without-leader, partitions-offline, disk-failed, disk-full, broker-sick, broker-demoted, under-replicated, broker-down, disk-nearly-full, mirror-problem, single-copy, one-disk, hot-partition, moves-waiting or unequal-racks. Later releases may add more.',
    }),
    severity: Type.Enum(['warning', 'critical']),
    summary: Type.String({ description: 'The problem and its cause.' }),
    nextStep: Type.String({ description: 'Commands are between backticks.' }),
    runbookSection: Type.String({ description: 'A heading of the runbook.' }),
    topics: Type.Optional(
      Type.Array(
        Type.Object({
          topic: Type.String(),
          isInternal: Type.Boolean(),
          partitionCount: Type.Integer({ description: 'The number of its affected partitions.' }),
          partitions: Type.Array(Type.Integer(), { description: 'The first five of them.' }),
        }),
        { description: 'For a finding about partitions: at most five of their topics, the worst first.' },
      ),
    ),
    topicCount: Type.Optional(Type.Integer({ description: 'The number of all affected topics.' })),
  }),
);

export const healthSchema: Schema<ClusterHealth> = schema(
  Type.Object({
    state: Type.Enum(['healthy', 'warning', 'critical']),
    summary: Type.String({ description: 'One sentence for people. Its words may change.' }),
    findings: Type.Array(part(findingSchema), { description: 'The most urgent first.' }),
  }),
);

export interface DiskUsage {
  readonly brokerId: number;
  readonly path: string;
  readonly state: 'online' | 'nearly-full' | 'full' | 'failed';
  readonly totalBytes?: string | undefined;
  readonly usableBytes?: string | undefined;
  readonly logBytes: string;
}

export const diskUsageSchema: Schema<DiskUsage> = schema(
  Type.Object({
    brokerId: Type.Integer(),
    path: Type.String(),
    state: Type.Enum(['online', 'nearly-full', 'full', 'failed']),
    totalBytes: Type.Optional(int64('The size of the volume.')),
    usableBytes: Type.Optional(int64('Its free space.')),
    logBytes: int64('The size of the replicas on it.'),
  }),
);

export interface MoveProgress {
  readonly topic: string;
  readonly partition: number;
  readonly adding: number[];
  readonly removing: number[];
  readonly copiedBytes: string;
  readonly totalBytes: string;
  readonly remainingMs?: number | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}

export const moveCauseFields: { readonly reason: Type.TString; readonly message: Type.TString } = {
  reason: text('Why it moves: a word such as drain, repair, space, share, load, requested or assigned.'),
  message: text('The reason as a sentence for people.'),
};

export const moveProgressSchema: Schema<MoveProgress> = schema(
  Type.Object({
    topic: Type.String(),
    partition: Type.Integer(),
    adding: Type.Array(Type.Integer(), { description: 'The brokers that get a replica.' }),
    removing: Type.Array(Type.Integer(), { description: 'The brokers that lose theirs.' }),
    copiedBytes: int64('The size of the new replicas.'),
    totalBytes: int64('The size that they will have.'),
    remainingMs: Type.Optional(Type.Integer({ description: 'An estimate.' })),
    reason: Type.Optional(moveCauseFields.reason),
    message: Type.Optional(moveCauseFields.message),
  }),
);

export type BackupWork = Omit<BackupProgress, 'done' | 'total'> & {
  readonly done: string;
  readonly total: string;
};

const backupWorkSchema: Schema<BackupWork> = schema(
  Type.Object({
    kind: Type.Enum(['point', 'topic', 'cluster']),
    name: text('The number of the restore point, or the name of the restored topic.'),
    done: int64('Bytes of a point, or offsets of a topic.'),
    total: int64('For a point, it is an estimate.'),
    perSecond: Type.Optional(Type.Integer({ description: 'The mean of the last minute.' })),
    remainingMs: Type.Optional(Type.Integer({ description: 'An estimate.' })),
  }),
);

export interface ClusterOverview {
  readonly health: ClusterHealth;
  readonly brokerCount: number;
  readonly topicCount: number;
  readonly partitionCount: number;
  readonly internalPartitionCount: number;
  readonly schemasPartitionCount: number;
  readonly groupCount: number;
  readonly rate?: number | undefined;
  readonly byteRate?: number | undefined;
  readonly rateHistory: Series;
  readonly byteRateHistory: Series;
  readonly laggingGroups: GroupSummary[];
  readonly queues: GroupSummary[];
  readonly disks: DiskUsage[];
  readonly moves?: MoveProgress[] | undefined;
  readonly plannedMoveCount?: number | undefined;
  readonly backups?: BackupWork[] | undefined;
  readonly gaps: readonly Gap[];
}

export const overviewSchema: Schema<ClusterOverview> = schema(
  Type.Object({
    health: part(healthSchema),
    brokerCount: Type.Integer({ description: 'With those that do not answer.' }),
    topicCount: Type.Integer({ description: 'Without internal topics.' }),
    partitionCount: Type.Integer({ description: 'Without those of internal topics.' }),
    schemasPartitionCount: Type.Integer({ description: 'The part of partitionCount that is in _schemas.' }),
    internalPartitionCount: Type.Integer({ description: 'The partitions of internal topics.' }),
    groupCount: Type.Integer(),
    rate: Type.Optional(Type.Number({ description: 'Offsets that are written per second.' })),
    byteRate: Type.Optional(Type.Number({ description: 'An estimate of the bytes written per second.' })),
    rateHistory: part(seriesSchema('The rate.')),
    byteRateHistory: part(seriesSchema('The byte rate.')),
    laggingGroups: Type.Array(part(groupSummarySchema), {
      description:
        'Eight groups, without share groups: those whose unread records expire within a day, and then those that lag most in time.',
    }),
    queues: Type.Array(part(groupSummarySchema), {
      description: 'Eight share groups, in the same order.',
    }),
    disks: Type.Array(part(diskUsageSchema), {
      description: 'Empty without the right to describe the cluster.',
    }),
    moves: Type.Optional(
      Type.Array(part(moveProgressSchema), { description: 'Absent if they are unknown.' }),
    ),
    plannedMoveCount: Type.Optional(Type.Integer({ description: 'The moves that wait for their turn.' })),
    backups: Type.Optional(
      Type.Array(part(backupWorkSchema), {
        description: 'The restore point and the restores of topics that run. Absent if there are none.',
      }),
    ),
    gaps: part(gapsSchema),
  }),
);
