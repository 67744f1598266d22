// Decides from the metadata what happens to the write of a client to a mirrored partition that is not writable yet.
//
// See `docs/internals/mirror.md#phases`.

import { assertNever } from '../../../../../common/base/assert.ts';
import { isForwardingOn } from '../../../../../common/protocol/mirror/forward-setting.ts';
import type { TopicMirror } from '../../../../../common/protocol/mirror/topic-mirror.ts';
import type { MirrorImage } from '../../../../core/metadata/feature-records/mirrors.ts';

type WriteRoute =
  /** A promotion or a failover runs. The write waits for its end, and gets a retriable error if that takes too long. */
  | 'hold'
  | 'forward'
  /** The other routes are final refusals. */
  | 'read-only'
  | 'transaction'
  | 'copy-failed';

export function writeRouteOf(
  { phase, partitions }: TopicMirror,
  mirror: Pick<MirrorImage, 'settings'> | undefined,
  index: number,
  isTransactional: boolean,
): WriteRoute {
  if (phase === 'holding' || phase === 'promoting' || phase === 'stopping') return 'hold';
  if (mirror === undefined || !isForwardingOn(mirror.settings)) return 'read-only';
  if (isTransactional) return 'transaction';
  return partitions[index]?.failure ? 'copy-failed' : 'forward';
}

export function refusalMessageOf(
  route: Exclude<WriteRoute, 'forward'>,
  { mirror, phase, partitions }: TopicMirror,
  topic: string,
  index: number,
): string {
  switch (route) {
    case 'hold':
      return `the ${phase === 'stopping' ? 'failover' : 'promotion'} of mirrored topic ${topic} is not complete yet`;
    case 'read-only':
      return (
        `topic ${topic} is read-only while mirror ${mirror} copies it. Write to the source cluster, ` +
        `set caudal.forward.writes=true on the mirror, or end the copy with "caudal mirror promote ${mirror}"`
      );
    case 'transaction':
      return `mirror ${mirror} cannot forward transactions. Write them to topic ${topic} in the source cluster until "caudal mirror promote ${mirror}"`;
    case 'copy-failed':
      return `mirror ${mirror} forwards no writes to ${topic}-${index}, because its copy has failed (${partitions[index]?.failure}). See "caudal mirror describe ${mirror}"`;
    default:
      return assertNever(route);
  }
}
