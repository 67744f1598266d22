// Chooses the ACLs of this cluster that a mirror adopts in a failback. They then follow the source cluster like those that it has made, so
// the next pass deletes each one that the source cluster has revoked.
//
// An ACL that the source lacks may also be one that it never got. So it counts as revoked only if a mirror of the source has selected it.

import {
  type CodedAcl,
  operationCode,
  patternTypeCode,
  resourceTypeCode,
} from '../../../../../common/protocol/acl-codes.ts';
import type { AccessControlEntryRecord } from '../../../../../common/protocol/generated/record/access-control-entry-record.ts';
import type { ConfigValues } from '../../../../core/metadata/configs.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import type { MirrorImage } from '../../../../core/metadata/feature-records/mirrors.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';
import { aclKey, isAboutOtherTopic, isMadeBy } from './acl-plan.ts';

/** A failback sets this note, and the pass that has adopted the ACLs removes it. */
export const adoptsAclsNote = 'acl.adopt';

/** The value of that note. `offset` tells two failbacks apart. */
export const adoptionNote = (offset: number, deletesRevoked: boolean): string =>
  `${offset} ${deletesRevoked ? 'all' : 'shared'}`;

export const adoptsRevoked = (note: string): boolean => note.endsWith(' all');

/** A mirror of the source cluster that has copied from this cluster. */
export interface ReverseMirror {
  readonly settings: ConfigValues;
  readonly hasEnded: boolean;
}

export interface AdoptionInput {
  readonly image: MetadataImage;
  readonly mirror: MirrorImage;
  readonly reverse: readonly ReverseMirror[];
  /** For a plan: the topics that the failback will take. */
  readonly planned?: ReadonlySet<string>;
}

export interface AclAdoption {
  /** Both clusters have them. */
  readonly shared: AccessControlEntryRecord[];
  readonly revoked: AccessControlEntryRecord[];
  /** Only this cluster has them, and they stay. */
  readonly local: AccessControlEntryRecord[];
}

const isOfCluster = ({ resourceType }: CodedAcl): boolean => resourceType === resourceTypeCode.Cluster;

/** The brokers and the administrators of this cluster need these rights, also if those of the source have other principals. */
const vitalOperations: readonly number[] = [
  operationCode.ClusterAction,
  operationCode.Alter,
  operationCode.All,
];

/** Yields after each ACL, so that the caller can let other work run. */
export function* planAdoption(
  source: readonly CodedAcl[],
  input: AdoptionInput,
): Generator<void, AclAdoption> {
  const { image, mirror, reverse, planned } = input;
  const { aclSelection } = mirrorSettingsOf(mirror.settings);
  const atSource = new Set<string>();
  for (const acl of source) {
    atSource.add(aclKey(acl));
    yield;
  }
  const hasClusterAcls = source.some(isOfCluster);
  const isStillCopied = reverse.some(({ hasEnded }) => !hasEnded);
  const adoption: AclAdoption = { shared: [], revoked: [], local: [] };
  for (const acl of image.acls.byId.values()) {
    yield;
    const isOfTopic =
      acl.resourceType === resourceTypeCode.Topic && acl.patternType === patternTypeCode.literal;
    const hasTopic = isOfTopic && image.topics.visibleByName.has(acl.resourceName);
    const isPlanned = isOfTopic && planned?.has(acl.resourceName) === true;
    if (isMadeBy(mirror, acl) || aclSelection(acl) !== true) continue;
    if (!isPlanned && isAboutOtherTopic(image, mirror, acl)) continue;
    // Never adopted: ACLs that name no topic here, while the source still mirrors this cluster. Nor those of the cluster resource, if they
    // are vital or the source has none.
    const isLocal =
      (isStillCopied && !hasTopic) ||
      (isOfCluster(acl) && (vitalOperations.includes(acl.operation) || !hasClusterAcls));
    const wasCopied = reverse.some(({ settings }) => mirrorSettingsOf(settings).aclSelection(acl) === true);
    if (!atSource.has(aclKey(acl))) (wasCopied && !isLocal ? adoption.revoked : adoption.local).push(acl);
    else if (!isLocal) adoption.shared.push(acl);
  }
  // Without any ACL in common, the source's mirror may never have been allowed to read them.
  if (adoption.shared.length > 0 || image.acls.byId.values().some((acl) => atSource.has(aclKey(acl))))
    return adoption;
  return { shared: [], revoked: [], local: [...adoption.revoked, ...adoption.local] };
}
