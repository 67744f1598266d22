// Tells the coordinators of all groups about a change, before it happens.
//
// - Before a topic gets more partitions, its groups get offsets for them.
// - Before retention deletes a segment, the coordinators store which records their groups have not read.
//
// See `docs/internals/protection.md#retention`.

import { partitionsPerRequestMax } from '../../core/config/new-partitions.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import {
  announceChangesApi,
  type AnnounceChangesRequest,
  type AnnounceChangesResponse,
} from '../../../common/protocol/generated/announce-changes.ts';
import { CoordinatorRefusal } from '../../host/coordinator/held-answers.ts';
import { askCoordinators, type CoordinatorUnavailable, leadsAll } from './all-coordinators.ts';
import type { ReaderDependencies } from './reader-dependencies.ts';
import { storeShareLosses } from './share-readers.ts';

/** Expiries in one request. */
export const expiriesMax = 1_000;

/** Answers AnnounceChanges, when the records that it causes are committed. */
export async function receiveAnnouncement(
  dependencies: ReaderDependencies,
  request: AnnounceChangesRequest,
): Promise<AnnounceChangesResponse> {
  const { groups, metadata } = dependencies;
  const { shards, growths, expiries } = request;
  let added = 0;
  for (const { topicId, from, to } of growths) {
    const topic = metadata.image().topics.visibleById.get(topicId);
    const count = topic?.partitions.length ?? -1;
    const phase = topic?.fold?.phase;
    // The metadata here may be older than that of the sender, which tries again.
    if (from > count || phase === 'prepare' || phase === 'fold' || phase === 'drain')
      return { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION };
    // A negative count makes the request invalid.
    added += from < 0 ? Infinity : Math.max(1, to - from);
  }
  if (added > partitionsPerRequestMax || expiries.length > expiriesMax)
    return { errorCode: errorCode.INVALID_REQUEST };
  if (!leadsAll(dependencies, shards)) return { errorCode: errorCode.NOT_COORDINATOR };
  const answers = await groups.askAll('announce', request);
  const outcome =
    answers instanceof CoordinatorRefusal ? answers : await storeShareLosses(dependencies, expiries);
  return { errorCode: outcome === 'committed' ? errorCode.NONE : outcome.errorCode };
}

/** `stored`: all coordinators have stored the change. */
export type AnnounceResult = { readonly kind: 'stored' } | CoordinatorUnavailable;

export async function announce(
  dependencies: ReaderDependencies,
  changes: Omit<AnnounceChangesRequest, 'shards'>,
): Promise<AnnounceResult> {
  const result = await askCoordinators(
    dependencies,
    announceChangesApi,
    (shards) => ({ ...changes, shards }),
    (request) => receiveAnnouncement(dependencies, request),
  );
  return result.kind === 'unavailable' ? result : { kind: 'stored' };
}
