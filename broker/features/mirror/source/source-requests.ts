// The requests that a mirror may send to its source cluster. They only read, except for the Produce requests of forwarded writes.

import { assert } from '../../../../common/base/assert.ts';
import type { MetadataRequest } from '../../../../common/protocol/generated/metadata.ts';
import type { ApiDescription } from '../../../../common/protocol/schema.ts';

/** Each purpose has connections of its own, so that a fetch that waits delays nothing else. Only `forward` may write. */
export type SourcePurpose = 'sync' | 'copy' | 'groups' | 'forward';

const readingApis: ReadonlySet<string> = new Set([
  'ConsumerGroupDescribe',
  'DescribeAcls',
  'DescribeConfigs',
  'DescribeFolds',
  'DescribeGroups',
  'DescribeMirrors',
  'DescribeShareGroupOffsets',
  'DescribeUserScramCredentials',
  'Fetch',
  'FindCoordinator',
  'ListGroups',
  'ListOffsets',
  'Metadata',
  'OffsetFetch',
  'OffsetForLeaderEpoch',
  'ShareGroupDescribe',
  'StreamsGroupDescribe',
]);

export function assertAllowedRequest(
  purpose: SourcePurpose,
  { name }: ApiDescription,
  request: unknown,
): void {
  const isForwardedWrite = purpose === 'forward' && name === 'Produce';
  assert(readingApis.has(name) || isForwardedWrite, `a mirror does not send ${name} to its source cluster`);
  const createsTopics = name === 'Metadata' && (request as MetadataRequest).allowAutoTopicCreation;
  assert(!createsTopics, 'a mirror creates no topic in its source cluster');
}
