// Plans the copy of ACLs. A mirror removes only ACLs that it has made, or adopted in a failback (`acl-adoption.ts`). It recognizes them by
// their ids, which all begin with its tag.

import type { Uuid } from '../../../../../common/base/brand.ts';
import { groupNamedBy } from '../../../../../common/base/principal.ts';
import {
  type CodedAcl,
  patternTypeCode,
  permissionCode,
  resourceTypeCode,
  clusterResourceName,
  wildcard,
} from '../../../../../common/protocol/acl-codes.ts';
import type { AccessControlEntryRecord } from '../../../../../common/protocol/generated/record/access-control-entry-record.ts';
import { patternKey } from '../../../../core/metadata/acls.ts';
import type { MetadataImage } from '../../../../core/metadata/image.ts';
import { type MirrorImage, wasReleased } from '../../../../core/metadata/feature-records/mirrors.ts';
import { mirrorSettingsOf } from '../mirror-settings.ts';
import { followsSource } from './topic-plan.ts';

/** The note with the tag of a mirror. The tag is random, so a later mirror with the same name does not own the ACLs of this one. */
export const aclTagNote = 'acl.tag';

/** Half of the 22 characters of an id. */
const tagLength = 11;

export const aclTagFrom = (random: Uuid): string => random.slice(0, tagLength);

export const taggedAclId = (tag: string, random: Uuid): Uuid => `${tag}${random.slice(tagLength)}` as Uuid;

export function isMadeBy({ notes }: MirrorImage, { id }: AccessControlEntryRecord): boolean {
  const tag = notes.get(aclTagNote);
  return tag !== undefined && id.startsWith(tag);
}

export const aclKey = (acl: CodedAcl): string =>
  JSON.stringify([patternKey(acl), acl.principal, acl.host, acl.operation, acl.permissionType]);

/** True for the ACL of a topic that exists here, and that the mirror does not copy: a local, a paused or a promoted one. */
export function isAboutOtherTopic(image: MetadataImage, mirror: MirrorImage, acl: CodedAcl): boolean {
  if (acl.resourceType !== resourceTypeCode.Topic || acl.patternType !== patternTypeCode.literal)
    return false;
  const topic = image.topics.visibleByName.get(acl.resourceName);
  return topic === undefined ? wasReleased(mirror, acl.resourceName) : !followsSource(topic, mirror.name);
}

export interface AclPlan {
  /** Denials come first, so that no step allows more than the source does. */
  readonly creations: readonly CodedAcl[];
  /** Denials come last, for the same reason. */
  readonly removals: readonly AccessControlEntryRecord[];
  /** Sentences about the ACLs that are left out. */
  readonly notCopied: readonly string[];
}

export interface AclPlanInput {
  readonly image: MetadataImage;
  readonly mirror: MirrorImage;
  /** `allow.everyone.if.no.acl.found` of this cluster. */
  readonly allowsWithoutAcl: boolean;
}

const clusterPattern = patternKey({
  resourceType: resourceTypeCode.Cluster,
  patternType: patternTypeCode.literal,
  resourceName: clusterResourceName,
});

const lockOut =
  'The ACLs of the cluster resource are not copied. With allow.everyone.if.no.acl.found=true, the first one would lock out the brokers and administrators that have none. Create their ACLs on the cluster first.';
const tooComplex =
  'The patterns of acls.include or acls.exclude are too complex for some ACLs, so these are not copied. Simplify them.';
const emptyAnswer =
  'The source cluster lists no ACL at all, so the copied ones stay. If the source has really deleted all of them, delete them here too.';

export const isDenial = ({ permissionType }: CodedAcl): boolean => permissionType === permissionCode.deny;

const denialsFirst = (one: CodedAcl, other: CodedAcl): number =>
  Number(isDenial(other)) - Number(isDenial(one));

const everybody = `User:${wildcard}`;

/** Only the identity provider knows who is in a group. So the rule of a group may concern any user. */
const usersOf = ({ principal }: CodedAcl): string =>
  groupNamedBy(principal) === undefined ? principal : everybody;

/**
 * Returns those of `denials` that limit one of the `created` rules. Each denial names one topic that the mirror does not copy. A new rule
 * for all topics or for a prefix covers that topic too, so without the denial it would allow more than it does in the source cluster.
 */
function* limitingDenials(
  denials: readonly CodedAcl[],
  created: readonly CodedAcl[],
): Generator<void, CodedAcl[]> {
  const principalsByPrefix = new Map<string, Set<string>>();
  for (const acl of created) {
    const isPrefixed = acl.patternType === patternTypeCode.prefixed;
    const isBroad = isPrefixed || acl.resourceName === wildcard;
    if (acl.resourceType !== resourceTypeCode.Topic || isDenial(acl) || !isBroad) continue;
    const prefix = isPrefixed ? acl.resourceName : '';
    principalsByPrefix.set(prefix, (principalsByPrefix.get(prefix) ?? new Set<string>()).add(usersOf(acl)));
  }
  const limiting: CodedAcl[] = [];
  for (const denial of denials) {
    yield;
    const { resourceName } = denial;
    const principal = usersOf(denial);
    for (let length = 0; length <= resourceName.length; length++) {
      const allowed = principalsByPrefix.get(resourceName.slice(0, length));
      if (allowed === undefined) continue;
      if (principal !== everybody && !allowed.has(principal) && !allowed.has(everybody)) continue;
      limiting.push(denial);
      break;
    }
  }
  return limiting;
}

/** Yields after each ACL, so that the caller can let other work run. A cluster can have 200,000. */
export function* planAcls(source: readonly CodedAcl[], input: AclPlanInput): Generator<void, AclPlan> {
  const { image, mirror, allowsWithoutAcl } = input;
  const { aclSelection } = mirrorSettingsOf(mirror.settings);
  const notCopied = new Set<string>();
  const isCopied = (acl: CodedAcl): boolean => {
    const isSelected = aclSelection(acl);
    if (isSelected === undefined) notCopied.add(tooComplex);
    return isSelected === true && !isAboutOtherTopic(image, mirror, acl);
  };
  const missing = new Map<string, CodedAcl>();
  const atSource = new Set<string>();
  for (const acl of source) {
    const key = aclKey(acl);
    atSource.add(key);
    missing.set(key, acl);
    yield;
  }
  const removals: AccessControlEntryRecord[] = [];
  for (const acl of image.acls.byId.values()) {
    const key = aclKey(acl);
    missing.delete(key);
    if (!atSource.has(key) && isMadeBy(mirror, acl) && isCopied(acl)) removals.push(acl);
    yield;
  }
  if (source.length === 0 && removals.length > 0)
    return { creations: [], removals: [], notCopied: [emptyAnswer] };
  const isClusterOpen = allowsWithoutAcl && !image.acls.byPattern.has(clusterPattern);
  const creations: CodedAcl[] = [];
  const otherDenials: CodedAcl[] = [];
  for (const acl of missing.values()) {
    yield;
    if (isDenial(acl) && isAboutOtherTopic(image, mirror, acl) && aclSelection(acl) !== false)
      otherDenials.push(acl);
    if (!isCopied(acl)) continue;
    if (isClusterOpen && acl.resourceType === resourceTypeCode.Cluster) notCopied.add(lockOut);
    else creations.push(acl);
  }
  const limiting = yield* limitingDenials(otherDenials, creations);
  return {
    creations: [...limiting, ...creations.sort(denialsFirst)],
    removals: removals.sort(denialsFirst).reverse(),
    notCopied: [...notCopied],
  };
}
