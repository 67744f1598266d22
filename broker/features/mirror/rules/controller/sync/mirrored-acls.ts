// Stores the ACLs that a mirror has read from its source, and removes those of its own that the source no longer has.

import type { Uuid } from '../../../../../../common/base/brand.ts';
import { errorCode } from '../../../../../../common/protocol/error-codes.ts';
import type { AccessControlEntryRecord } from '../../../../../../common/protocol/generated/record/access-control-entry-record.ts';
import type { MetadataRecord } from '../../../../../core/metadata/metadata-record.ts';
import { isAboutOtherTopic, isDenial, isMadeBy } from '../../sync/acl-plan.ts';
import type { SyncProblem } from '../../sync/source-topic.ts';
import { decideAclCreation } from '../../../../../core/controller/acl-change.ts';
import type { ControllerView } from '../../../../../core/controller/controller-view.ts';
import { nothingToSync, type SyncDecision, syncedMirror, type SyncOrigin } from './sync-origin.ts';
import { mirrorNoteRecord } from '../../../../../core/metadata/feature-records/mirrors.ts';
import { adoptsAclsNote } from '../../sync/acl-adoption.ts';
import { wholeMirror } from '../../outcomes.ts';

export function decideMirroredAcls(
  view: ControllerView,
  origin: SyncOrigin,
  acls: readonly AccessControlEntryRecord[],
): SyncDecision {
  const { image } = view;
  const mirror = syncedMirror(view, origin);
  if (mirror === undefined) return nothingToSync;
  // A denial stays in the list although its topic has left the mirror, because a rule for many topics may follow it.
  const creations = acls.filter(
    (acl) => !image.acls.byId.has(acl.id) && (isDenial(acl) || !isAboutOtherTopic(image, mirror, acl)),
  );
  const { records, response } = decideAclCreation(view, creations);
  const problems = response.flatMap(({ errorCode: code, errorMessage }, at): SyncProblem[] => {
    if (code === errorCode.NONE) return [];
    const { principal, resourceName } = creations[at]!;
    const message = `The ACL of ${principal} on ${resourceName} is refused here: ${errorMessage}`;
    return [{ cause: 'acls-not-copied', topic: wholeMirror, message }];
  });
  return { records, response: problems };
}

export function decideMirroredAclRemoval(
  view: ControllerView,
  origin: SyncOrigin,
  ids: readonly Uuid[],
): SyncDecision {
  const { image } = view;
  const mirror = syncedMirror(view, origin);
  if (mirror === undefined) return nothingToSync;
  const records = ids.flatMap((id): MetadataRecord[] => {
    const acl = image.acls.byId.get(id);
    const isRemoved = acl !== undefined && isMadeBy(mirror, acl) && !isAboutOtherTopic(image, mirror, acl);
    return isRemoved ? [{ type: 'RemoveAccessControlEntryRecord', value: { id } }] : [];
  });
  return { records, response: [] };
}

/** Gives ACLs of this cluster the ids of the mirror's own ones. Each is replaced within one batch, so no request sees it missing. */
export function decideAclAdoption(
  view: ControllerView,
  origin: SyncOrigin,
  newIds: ReadonlyMap<Uuid, Uuid>,
): SyncDecision {
  if (syncedMirror(view, origin) === undefined) return nothingToSync;
  const records = [...newIds].flatMap(([id, newId]): MetadataRecord[] => {
    const acl = view.image.acls.byId.get(id);
    if (acl === undefined) return [];
    return [
      { type: 'AccessControlEntryRecord', value: { ...acl, id: newId } },
      { type: 'RemoveAccessControlEntryRecord', value: { id } },
    ];
  });
  return { records, response: [] };
}

export function decideAdoptionEnd(view: ControllerView, origin: SyncOrigin, note: string): SyncDecision {
  // A later failback needs an adoption of its own.
  if (syncedMirror(view, origin)?.notes.get(adoptsAclsNote) !== note) return nothingToSync;
  return { records: [mirrorNoteRecord(origin.mirror, adoptsAclsNote, null)], response: [] };
}
