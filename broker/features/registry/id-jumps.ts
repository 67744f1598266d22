// After a loss of records, clients may still know ids that the log of the registry no longer has. So the registry skips ids: a *jump*.
//
// The metadata counts the losses, and that count survives them. The log stores the total of its jumps, in the field `mark`. The leader
// skips the difference before its next write. If a loss takes a jump with it, the total is lost too, and the next jump includes both.
//
// A volume snapshot takes the count back too. So the total ends with `@` and the id of the volumes, if the
// registry is given one, and a new id counts as a loss.
//
// The size of a jump protects the ids of older releases, which had no reservations (`id-reservations.ts`) and no ranges.

import type { MetadataImage } from '../../core/metadata/image.ts';
import { generationOf } from '../../core/metadata/feature-records/restore-state.ts';
import { reservedSchemaIdsOf, schemaLossesOf } from '../../core/metadata/feature-records/schemas-topic.ts';
import type { IdSkip } from './rules/changes.ts';

/** For an unclean election, a deletion of the topic, or the failover of its mirror. */
export const idsPerLoss = 10_000;
/** A restore also forgets the losses that were counted after its point. So it must skip more ids than their jumps did. */
const idsPerRestore = 100_000;

/** Returns the jump that a log with this total lacks. The total of another cluster, from which the log was copied, does not count. */
export function missingJump(
  image: Pick<MetadataImage, 'configs'>,
  clusterId: string,
  total: string | undefined,
  volumesId: string,
): IdSkip | undefined {
  // The generation counts the restores of this cluster.
  const wanted = generationOf(image) * idsPerRestore + (schemaLossesOf(image) ?? 0) * idsPerLoss;
  const prefix = `${clusterId}:`;
  const done = total?.startsWith(prefix) === true ? Number.parseInt(total.slice(prefix.length), 10) : 0;
  const suffix = volumesId === '' ? '' : `@${encodeURIComponent(volumesId)}`;
  if (wanted === done && (total ?? '').endsWith(suffix)) return undefined;
  // The log can be ahead of the metadata only if the metadata itself has lost records.
  const count = wanted > done ? wanted - done : idsPerLoss;
  return {
    kind: 'skipIds',
    count,
    mark: `${prefix}${wanted}${suffix}`,
    reserved: reservedSchemaIdsOf(image),
  };
}
