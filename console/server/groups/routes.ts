/** The routes of groups. */
import { ApiError } from '../../../client/errors.ts';
import { deleteGroup } from '../../../client/groups/groups.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  groupDetailSchema,
  groupListSchema,
  groupParamsSchema,
  groupTopicParamsSchema,
} from '../../api/groups.ts';
import {
  changedOffsetsSchema,
  offsetsChangeSchema,
  resetPreviewSchema,
  resetQuerySchema,
} from '../../api/resets.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { samplerOf } from '../sampler/sampler.ts';
import { deleteTopicOffsets } from './delete-offsets.ts';
import { groupDetail, summaryOf } from './detail.ts';
import { PodNames } from './pod-names.ts';
import { changeOffsets, previewReset } from './reset.ts';

export function groupRoutes(routes: Routes): void {
  const pods = new PodNames();
  routes.json('GET /groups', {
    operationId: 'listGroups',
    summary: 'List the groups with their lag',
    writes: false,
    response: groupListSchema,
    async handle({ identity }) {
      const snapshot = await samplerOf(identity).snapshot();
      const { groups, silent } = snapshot;
      const sorted = [...groups.keys()].sort().map((id) => summaryOf(groups.get(id)!, snapshot));
      return { groups: sorted, gaps: silent };
    },
  });
  routes.json('GET /groups/:group', {
    operationId: 'getGroup',
    summary: 'Describe a group, its members and its lag',
    description: 'Streams groups get 501.',
    writes: false,
    params: groupParamsSchema,
    response: groupDetailSchema,
    handle: ({ params, identity }) => groupDetail(identity, params.group, pods),
  });
  routes.json('DELETE /groups/:group', {
    operationId: 'deleteGroup',
    summary: 'Delete a group with its offsets',
    description: 'A group with members gets 409.',
    writes: true,
    params: groupParamsSchema,
    async handle({ params, cluster, identity }) {
      await deleteGroup(cluster, params.group).catch((error: unknown) => {
        if (!(error instanceof ApiError) || error.code !== errorCode.NON_EMPTY_GROUP) throw error;
        throw new HttpError(409, 'The group has members. Stop its consumers first.');
      });
      await samplerOf(identity).fresh();
    },
  });
  offsetRoutes(routes);
}

function offsetRoutes(routes: Routes): void {
  routes.json('GET /groups/:group/reset-preview', {
    operationId: 'previewGroupReset',
    summary: 'Find the offsets for a reset, and change nothing',
    writes: false,
    params: groupParamsSchema,
    query: resetQuerySchema,
    response: resetPreviewSchema,
    handle: ({ params, query, cluster }) => previewReset(cluster, params.group, query),
  });
  routes.json('PATCH /groups/:group/offsets', {
    operationId: 'setGroupOffsets',
    summary: 'Reset a group to these offsets',
    writes: true,
    params: groupParamsSchema,
    body: offsetsChangeSchema,
    response: changedOffsetsSchema,
    async handle({ params, body, cluster, identity }) {
      const changed = await changeOffsets(cluster, params.group, body);
      await samplerOf(identity).fresh();
      return changed;
    },
  });
  routes.json('DELETE /groups/:group/offsets/:topic', {
    operationId: 'deleteGroupOffsets',
    summary: 'Delete the offsets of a group in one topic',
    description: 'A group whose members subscribe to the topic gets 409.',
    writes: true,
    params: groupTopicParamsSchema,
    async handle({ params, cluster, identity }) {
      await deleteTopicOffsets(cluster, params.group, params.topic);
      await samplerOf(identity).fresh();
    },
  });
}
