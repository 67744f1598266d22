// The API of each operation on share state. All five have the same shape: one group, its topics, and their partitions.

import type { TopicId } from '../../../../common/base/brand.ts';
import { deleteShareGroupStateApi } from '../../../../common/protocol/generated/delete-share-group-state.ts';
import { initializeShareGroupStateApi } from '../../../../common/protocol/generated/initialize-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../../../../common/protocol/generated/read-share-group-state-summary.ts';
import { readShareGroupStateApi } from '../../../../common/protocol/generated/read-share-group-state.ts';
import { writeShareGroupStateApi } from '../../../../common/protocol/generated/write-share-group-state.ts';
import type { Api } from '../../../../common/protocol/schema.ts';
import {
  type StateCommand,
  stateFailure,
  type StateOperation,
  type StateResponse,
} from '../rules/state/share-state.ts';

interface OfTopic<Fields> {
  readonly topicId: TopicId;
  readonly partitions: readonly (Fields & { readonly partition: number })[];
}

export interface StateRequest<Name extends StateOperation> {
  readonly groupId: string;
  readonly topics: readonly OfTopic<Omit<StateCommand<Name>, 'groupId' | 'topicId'>>[];
}

export interface StateResults<Name extends StateOperation> {
  readonly results: readonly OfTopic<StateResponse<Name>>[];
}

export const stateApis: { readonly [Name in StateOperation]: Api<StateRequest<Name>, StateResults<Name>> } = {
  initialize: initializeShareGroupStateApi,
  read: readShareGroupStateApi,
  write: writeShareGroupStateApi,
  delete: deleteShareGroupStateApi,
  readSummary: readShareGroupStateSummaryApi,
};

export type StateApiName = keyof typeof stateApis;

export const failedResults = <Name extends StateOperation>(
  { topics }: StateRequest<Name>,
  code: number,
): StateResults<Name> => ({
  results: topics.map(({ topicId, partitions }) => ({
    topicId,
    partitions: partitions.map(({ partition }) => ({ ...stateFailure(code), partition })),
  })),
});
