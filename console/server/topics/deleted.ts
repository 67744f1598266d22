/** The routes that list, undelete and purge deleted topics. */
import {
  listDeletedTopics,
  purgeTopic,
  undeleteMs,
  undeleteTopic,
} from '../../../client/admin/deleted-topics.ts';
import { keptTopicParamsSchema, keptTopicsSchema, undeletionSchema } from '../../api/deleted-topics.ts';
import { topicIdentitySchema } from '../../api/topic-changes.ts';
import type { Routes } from '../http/routes.ts';
import { untilSampled, untilShown } from './lookup.ts';

export function deletedTopicRoutes(routes: Routes): void {
  routes.json('GET /deleted-topics', {
    operationId: 'listDeletedTopics',
    summary: 'List the deleted topics that can be undeleted',
    writes: false,
    response: keptTopicsSchema,
    handle: async ({ cluster }) => ({
      undeleteMs: await undeleteMs(cluster),
      topics: (await listDeletedTopics(cluster)).map((one) => ({
        ...one,
        partitionCount: one.partitions,
        sizeBytes: String(one.bytes),
      })),
    }),
  });
  routes.json('POST /deleted-topics/:topicId/undelete', {
    operationId: 'undeleteTopic',
    summary: 'Bring a deleted topic back, with its records, settings and group offsets',
    description: 'A name that is in use gets 409. The request is safe to repeat.',
    writes: true,
    params: keptTopicParamsSchema,
    body: undeletionSchema,
    response: topicIdentitySchema,
    async handle({ identity, cluster, params: { topicId }, body: { name } }) {
      await undeleteTopic(cluster, topicId, name);
      await untilSampled(identity, name, (topic) => topic !== undefined);
      return { name, topicId };
    },
  });
  routes.json('DELETE /deleted-topics/:topicId', {
    operationId: 'purgeTopic',
    summary: 'Remove a deleted topic for good',
    writes: true,
    params: keptTopicParamsSchema,
    async handle({ cluster, params: { topicId } }) {
      await purgeTopic(cluster, topicId);
      await untilShown(
        async () => !(await listDeletedTopics(cluster)).some((one) => one.topicId === topicId),
      );
    },
  });
}
