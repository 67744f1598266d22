/** The routes that preview and delete the oldest records of a topic. */
import {
  type DeletedRange,
  deleteRecords,
  type DeletionLimit,
  PartlyDeletedError,
  planRecordDeletion,
  requireUnmirrored,
} from '../../../client/admin/repair/record-deletion.ts';
import type { RecordRange } from '../../api/records.ts';
import * as api from '../../api/writing/record-deletion.ts';
import { topicParamsSchema } from '../../api/topics.ts';
import { HttpError, problemOf } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { checkPartition } from '../records/cursor.ts';
import { shownTopicOf } from './shown-topic.ts';

/** A rounded offset would delete other records than the preview has named. */
function exact(offset: string | number): number {
  if (Number.isSafeInteger(Number(offset) + 1)) return Number(offset);
  throw new HttpError(400, 'The console cannot delete records at offsets above 2^53.');
}

const shown = ({ partition, first, last }: DeletedRange): RecordRange => ({
  partition,
  firstOffset: `${first}`,
  lastOffset: `${exact(last)}`,
});

function limitOf({ beforeOffset, beforeMs }: api.DeletionQuestion): DeletionLimit {
  if (beforeOffset === undefined)
    return beforeMs === undefined ? { kind: 'end' } : { kind: 'timestamp', timestampMs: beforeMs };
  if (beforeMs !== undefined) throw new HttpError(400, 'Give beforeOffset or beforeMs, not both.');
  return { kind: 'offset', offset: exact(beforeOffset) };
}

export function recordDeletionRoutes(routes: Routes): void {
  routes.json('GET /topics/:topic/records/deletion-preview', {
    operationId: 'previewRecordDeletion',
    summary:
      'List the offsets that a deletion of records would remove, and the groups that have not read them',
    description: 'Without beforeOffset and beforeMs, it lists all records that the topic has now.',
    writes: false,
    params: topicParamsSchema,
    query: api.deletionQuestionSchema,
    response: api.deletionPreviewSchema,
    async handle({ cluster, params: { topic }, query }) {
      const { partition } = query;
      const before = limitOf(query);
      const route = await cluster.route(topic);
      if (partition !== undefined) checkPartition(route, partition);
      else if (before.kind === 'offset' && route.partitions.length > 1)
        throw new HttpError(400, `${topic} has several partitions, so an offset needs a partition.`);
      await requireUnmirrored(cluster, topic);
      const plan = await planRecordDeletion(cluster, { topic, partition, before });
      return {
        topicId: plan.topicId,
        ranges: plan.ranges.map((one) => ({
          ...shown(one),
          leaderEpoch: plan.partitions[one.partition]!.leaderEpoch,
        })),
        unread: plan.unread.map((one) => ({ ...shown(one), groupId: one.group })),
        hasAllGroups: plan.hasAllGroups,
      };
    },
  });
  routes.json('POST /topics/:topic/records/delete', {
    operationId: 'deleteRecords',
    summary: 'Delete the records of a preview for good',
    description:
      'Each partition loses all records up to its lastOffset. An error names the partitions that are done. The request is safe to repeat.',
    writes: true,
    params: topicParamsSchema,
    body: api.recordDeletionSchema,
    async handle({ cluster, params: { topic }, body }) {
      const route = await cluster.route(topic);
      if (route.topicId !== body.topicId)
        throw new HttpError(409, `${topic} is no longer the topic of the preview. Nothing was deleted.`);
      const ranges = body.ranges.map(({ partition, firstOffset, lastOffset }) => {
        checkPartition(route, partition);
        return { partition, first: exact(firstOffset), last: exact(lastOffset) };
      });
      const plan = shownTopicOf(topic, route.topicId, body.ranges);
      await deleteRecords(cluster, plan, ...ranges).catch((error: unknown) => {
        if (!(error instanceof PartlyDeletedError)) throw error;
        const { status, detail } = problemOf(
          error.cause,
          routes.logger,
          'POST /topics/:topic/records/delete',
        );
        const done = error.done.join(', ');
        throw new HttpError(status, `${detail} The records of these partitions are deleted: ${done}.`);
      });
    },
  });
}
