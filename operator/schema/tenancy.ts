/**
 * Decides which subjects a namespace may change or refer to. The operator is a super user in the brokers, so these rules take the place
 * of the access rules of the registry. A subject counts as its topic.
 *
 * - The namespace of the cluster may use all subjects, unless `userNamespaces` limits it.
 * - A namespace in `userNamespaces` may use only the names that its Users may have rights on.
 *   It may refer to all of them, but may not change the subject of a topic that a Topic of another namespace manages.
 * - Any other namespace may use only subjects that no other namespace owns, through a Topic or a Schema. That holds for references too,
 *   because a reference reveals the other schema. A subject that has versions but no owner was made by hand or copied. The namespace
 *   may use it only if it has the Topic.
 *
 * The owners come from the brokers, so the rules also hold after Kubernetes has lost the resources of the owner.
 */
import { covers, limitsOf } from '../runtime/cluster-lookup.ts';
import { keyOf } from '../runtime/kubernetes.ts';
import type { BrokerCluster, SchemaResource } from '../runtime/resources.ts';
import { stalled, type Summary } from '../runtime/summary.ts';
import type { SchemaAdmin } from './admin.ts';
import type { RegistrySubjects } from './registry-subjects.ts';
import { subjectOf, topicOfSubject } from './subject-names.ts';

export interface TenancySources {
  readonly admin: SchemaAdmin;
  readonly registry: RegistrySubjects;
  readonly cluster: BrokerCluster;
}

/** `unlimited` and `granted` follow from the BrokerCluster. With `unlisted`, the owner of the subject decides. */
type Grant = 'unlimited' | 'granted' | 'denied' | 'unlisted';

function grantOf(schema: SchemaResource, cluster: BrokerCluster, subject: string): Grant {
  const limits = limitsOf(schema, cluster);
  if (limits !== undefined)
    return covers(limits.resourceNames ?? limits.userNames, topicOfSubject(subject)) ? 'granted' : 'denied';
  return schema.metadata.namespace === cluster.metadata.namespace ? 'unlimited' : 'unlisted';
}

const isOther = (namespace: string | undefined, { metadata }: SchemaResource): boolean =>
  namespace !== undefined && namespace !== metadata.namespace;

const hasForeignTopic = async (
  { admin, cluster }: TenancySources,
  schema: SchemaResource,
  subject: string,
): Promise<boolean> => isOther(await admin.namespaceOfTopic(keyOf(cluster), topicOfSubject(subject)), schema);

const isForeignSubject = async (
  { admin, cluster }: TenancySources,
  schema: SchemaResource,
  subject: string,
): Promise<boolean> => isOther(await admin.namespaceOfSubject(keyOf(cluster), subject), schema);

async function isOfNobody({ admin, cluster, registry }: TenancySources, subject: string): Promise<boolean> {
  // A Schema stores the owner before its first version. In this order, a subject that it creates right now has its owner.
  if ((await registry.versions(subject)).length === 0) return false;
  const key = keyOf(cluster);
  const owner =
    (await admin.namespaceOfSubject(key, subject)) ??
    (await admin.namespaceOfTopic(key, topicOfSubject(subject)));
  return owner === undefined;
}

/** The registry follows an alias with the rights of the operator. So the owner of the alias would get any other subject. */
async function aliasRefusal({ registry }: TenancySources, subject: string): Promise<Summary | undefined> {
  const { alias = '' } = await registry.config(subject);
  if (alias === '') return undefined;
  return stalled(
    'SubjectIsAlias',
    `The subject ${subject} is an alias of ${alias}. Name that subject, or remove the alias.`,
  );
}

/** Returns the reason if the resource may not change its subject. */
export async function whyNotChange(
  sources: TenancySources,
  schema: SchemaResource,
): Promise<Summary | undefined> {
  const subject = subjectOf(schema);
  const topic = topicOfSubject(subject);
  const grant = grantOf(schema, sources.cluster, subject);
  if (grant === 'denied')
    return stalled(
      'NotAllowed',
      `The BrokerCluster does not allow the subject ${subject} in this namespace. Add ${topic} to the resourceNames of this namespace in its userNamespaces.`,
    );
  if (grant === 'unlimited') return aliasRefusal(sources, subject);
  if (await hasForeignTopic(sources, schema, subject))
    return stalled(
      'NotAllowed',
      `The subject ${subject} belongs to the topic ${topic}, which a Topic of another namespace manages. Apply this Schema in that namespace.`,
    );
  if (grant === 'unlisted' && (await isForeignSubject(sources, schema, subject)))
    return stalled(
      'NotAllowed',
      `The subject ${subject} belongs to another namespace. Choose another subject, or let userNamespaces of the BrokerCluster allow ${topic} in this namespace.`,
    );
  if (grant === 'unlisted' && (await isOfNobody(sources, subject)))
    return stalled(
      'NotAllowed',
      `The subject ${subject} already has versions that no Schema has registered. Manage the topic ${topic} with a Topic of this namespace, or let userNamespaces of the BrokerCluster allow ${topic} in this namespace.`,
    );
  return aliasRefusal(sources, subject);
}

/** Returns the reason if the resource may not refer to `subject`. */
export async function whyNotRead(
  sources: TenancySources,
  schema: SchemaResource,
  subject: string,
): Promise<Summary | undefined> {
  const grant = grantOf(schema, sources.cluster, subject);
  if (grant === 'unlimited' || grant === 'granted') return aliasRefusal(sources, subject);
  const isForbidden =
    grant === 'denied' ||
    (await isForeignSubject(sources, schema, subject)) ||
    (await hasForeignTopic(sources, schema, subject)) ||
    (await isOfNobody(sources, subject));
  if (!isForbidden) return aliasRefusal(sources, subject);
  return stalled(
    'NotAllowed',
    `This namespace may not refer to the subject ${subject}. Add ${topicOfSubject(subject)} to the resourceNames of this namespace in userNamespaces of the BrokerCluster.`,
  );
}
