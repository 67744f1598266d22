// Result of a decision about groups: records, the response, and responses to earlier requests that were pending. If the request
// itself becomes pending under its token, its response is undefined.

import type { AnswerToken, Decision } from '../../../common/base/machine.ts';
import type { JoinGroupResponse } from '../../../common/protocol/generated/join-group.ts';
import type { SyncGroupResponse } from '../../../common/protocol/generated/sync-group.ts';
import type { GroupRecord } from './group-records.ts';

export type Released =
  | { readonly token: AnswerToken; readonly api: 'join'; readonly response: JoinGroupResponse }
  | { readonly token: AnswerToken; readonly api: 'sync'; readonly response: SyncGroupResponse };

export interface GroupDecision<Response> extends Decision<GroupRecord, Response> {
  /** May also have the token of the current command. */
  readonly released: readonly Released[];
}

export function answered<Response>(
  response: Response,
  records: readonly GroupRecord[] = [],
): GroupDecision<Response> {
  return { records, response, released: [] };
}
