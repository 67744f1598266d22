// The check with which each decision of a mirror's sync begins, and the decisions that write its notes.
//
// *Notes* are values that the cluster stores for a mirror, beside its settings. The first pass stores the id
// of the source cluster, and the mirror refuses any other cluster from then on.

import type { Uuid } from '../../../../../../common/base/brand.ts';
import type { Decision } from '../../../../../../common/base/machine.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import {
  isMirrorActive,
  type MirrorImage,
  mirrorNamed,
  mirrorNoteRecord,
  sourceClusterIdNote,
} from '../../../../../core/metadata/feature-records/mirrors.ts';
import { aclTagFrom, aclTagNote } from '../../sync/acl-plan.ts';
import { leftOutNote } from '../../sync/left-out-topics.ts';
import type { SyncProblem } from '../../sync/source-topic.ts';
import type { ControllerView } from '../../../../../core/controller/controller-view.ts';

/** Says for which mirror, and from which cluster, the content of a command was read. */
export interface SyncOrigin {
  readonly mirror: string;
  readonly clusterId: string;
}

export type SyncDecision = Decision<MetadataRecord, readonly SyncProblem[]>;

export const nothingToSync: SyncDecision = { records: [], response: [] };

/** Returns undefined if the mirror was paused, ended, deleted or replaced while the source cluster was read. */
export function syncedMirror({ image }: ControllerView, origin: SyncOrigin): MirrorImage | undefined {
  const mirror = mirrorNamed(image, origin.mirror);
  if (mirror === undefined || !isMirrorActive(mirror)) return undefined;
  return mirror.notes.get(sourceClusterIdNote) === origin.clusterId ? mirror : undefined;
}

export interface PinCommand extends SyncOrigin {
  /** The value of `bootstrap.servers` that has led to this cluster. */
  readonly bootstrapServers: string | undefined;
  readonly random: Uuid;
}

/** Writes the notes that the other decisions need, unless the mirror has them. */
export function decideSourcePin({ image }: ControllerView, command: PinCommand): SyncDecision {
  const mirror = mirrorNamed(image, command.mirror);
  if (mirror === undefined || mirror.settings.get('bootstrap.servers') !== command.bootstrapServers)
    return nothingToSync;
  const notes = { [sourceClusterIdNote]: command.clusterId, [aclTagNote]: aclTagFrom(command.random) };
  const missing = Object.entries(notes).filter(([name]) => !mirror.notes.has(name));
  return {
    records: missing.map(([name, value]) => mirrorNoteRecord(mirror.name, name, value)),
    response: [],
  };
}

export function decideLeftOut(view: ControllerView, origin: SyncOrigin, value: string | null): SyncDecision {
  if (syncedMirror(view, origin) === undefined) return nothingToSync;
  return { records: [mirrorNoteRecord(origin.mirror, leftOutNote, value)], response: [] };
}
