/**
 * Keeps the Secret of a User. The Secret is the only place of a generated password or key, so it is written before the brokers get the
 * credential. It is read from the API server each time: a stale copy could lead to a second password.
 */
import type { StringMap } from '../api/schema.ts';
import { certificateUri } from '../../common/base/certificate-id.ts';
import { clusterLabel, userLabel } from '../api/v1alpha1/group.ts';
import type { ListenerStatus } from '../api/v1alpha1/listener.ts';
import { clientCertificate, type Issuing } from '../runtime/authority.ts';
import type { KeyPair } from '../runtime/cryptography.ts';
import { sameJson } from '../runtime/equality.ts';
import { KubeError, type Kubernetes, type ObjectMeta } from '../runtime/kubernetes.ts';
import { type BrokerCluster, secrets, type User } from '../runtime/resources.ts';
import { type Secret, secretWith, textsOf } from '../runtime/secrets.ts';
import { stalled, type Summary, working } from '../runtime/summary.ts';
import { withoutFinalPeriod } from '../runtime/words.ts';
import { clientSecretTexts } from './client-secret.ts';
import { certificateIdOf } from './identity.ts';
import { followsTemplate, reservedKeyOf, templateMetadataOf } from './secret-template.ts';

export interface SecretDependencies extends Issuing {
  readonly kubernetes: Kubernetes;
}

export interface KeptSecret {
  readonly metadata: ObjectMeta;
  /** Undefined for a User with a certificate. */
  readonly password: string | undefined;
  /** The version of the Secret before this reconciliation, if it had the same password. */
  readonly formerVersion: string | undefined;
}

const secretNameOf = ({ spec, metadata }: User): string => spec.secretName ?? metadata.name;

const read = (kubernetes: Kubernetes, { metadata }: User, name: string): Promise<Secret | undefined> =>
  kubernetes.get<Secret>(secrets, { namespace: metadata.namespace ?? '', name });

/** True if the password of the User was given to the operator, or is left from an earlier User with this name. */
export async function bringsPassword(kubernetes: Kubernetes, user: User): Promise<boolean> {
  if (user.spec.authentication.passwordSecretRef !== undefined) return true;
  const secret = await read(kubernetes, user, secretNameOf(user));
  return obstacleOf(user, secret) === undefined && (textsOf(secret)['password'] ?? '') !== '';
}

/** Returns the reason if there can be no Secret now. */
export async function keepSecret(
  deps: SecretDependencies,
  user: User,
  cluster: BrokerCluster,
): Promise<KeptSecret | Summary> {
  const listener = listenerOf(user, cluster);
  if ('reason' in listener) return listener;
  const present = await read(deps.kubernetes, user, secretNameOf(user));
  const obstacle = obstacleOf(user, present);
  if (obstacle !== undefined) return obstacle;
  const before = textsOf(present);
  const credential =
    user.spec.authentication.type === 'tls'
      ? await keyPairOf(deps, user, { cluster, before })
      : await passwordOf(deps, user, before);
  if (typeof credential === 'object' && 'reason' in credential) return credential;
  const trusted = cluster.status?.security?.trustedCertificates ?? '';
  const registry = cluster.status?.schemaRegistry;
  const texts = clientSecretTexts({ name: user.metadata.name, listener, trusted, credential, registry });
  const isCurrent =
    present !== undefined && sameJson(before, texts) && followsTemplate(user, present.metadata);
  const secret = isCurrent
    ? present
    : await write(deps.kubernetes, user, secretWith(metadataOf(user, present), texts));
  if ('reason' in secret) return secret;
  const { metadata } = secret;
  const { password } = texts;
  const formerVersion = before['password'] === password ? present?.metadata.resourceVersion : undefined;
  return { metadata, password, formerVersion };
}

/** Returns the reason if the template of the Secret is invalid. */
async function write(kubernetes: Kubernetes, user: User, secret: Secret): Promise<Secret | Summary> {
  const invalid = (why: string): Summary =>
    stalled('InvalidSecretTemplate', `The Secret cannot be written: ${why}. Correct spec.secretTemplate.`);
  const reserved = reservedKeyOf(user);
  if (reserved !== undefined) return invalid(`only the operator may set ${reserved}`);
  try {
    return await kubernetes.apply(secrets, secret);
  } catch (error) {
    const isOfTemplate =
      error instanceof KubeError &&
      error.reason === 'Invalid' &&
      /metadata\.(?:labels|annotations)/.test(error.message);
    if (isOfTemplate) return invalid(withoutFinalPeriod(error.message));
    throw error;
  }
}

function listenerOf({ spec }: User, cluster: BrokerCluster): ListenerStatus | Summary {
  const { type } = spec.authentication;
  const found = cluster.status?.listeners?.find(
    ({ name, authentication }) => authentication === type && name === (spec.listener ?? name),
  );
  if (found === undefined) {
    const which = spec.listener === undefined ? '' : ` ${spec.listener}`;
    return stalled(
      'NoListener',
      `The BrokerCluster has no listener${which} with authentication: ${type}. Add one.`,
    );
  }
  return found.bootstrapServers === ''
    ? working('ClusterNotReady', `The listener ${found.name} has no address yet.`)
    : found;
}

/** A Secret with the label of the User and without an owner is used, with its password. An example is one from a backup. */
function obstacleOf(user: User, secret: Secret | undefined): Summary | undefined {
  if (secret === undefined) return undefined;
  const { name, labels, ownerReferences = [] } = secret.metadata;
  if (labels?.[userLabel] !== user.metadata.name)
    return stalled(
      'Conflict',
      `The Secret ${name} exists and is not of this User. Delete it, or create the User with another secretName.`,
    );
  return ownerReferences.some(({ kind, uid }) => kind === user.kind && uid !== user.metadata.uid)
    ? working('FormerSecret', `The Secret ${name} is of a deleted User. Kubernetes removes it first.`)
    : undefined;
}

/** The owner is only set at the creation. A later change may need the permission to delete Secrets. */
function metadataOf(user: User, present: Secret | undefined): ObjectMeta {
  const { apiVersion, kind } = user;
  const { name, namespace = '', uid = '' } = user.metadata;
  const { labels, annotations } = templateMetadataOf(user);
  const isOwner =
    present === undefined || present.metadata.ownerReferences?.some((owner) => owner.uid === uid);
  return {
    name: secretNameOf(user),
    namespace,
    labels: { ...labels, [userLabel]: name },
    ...(Object.keys(annotations).length > 0 && { annotations }),
    ...(isOwner === true && { ownerReferences: [{ apiVersion, kind, name, uid, controller: true }] }),
  };
}

async function passwordOf(
  { kubernetes, cryptography }: SecretDependencies,
  user: User,
  { password = '' }: StringMap,
): Promise<string | Summary> {
  const reference = user.spec.authentication.passwordSecretRef;
  if (reference === undefined) return password === '' ? cryptography.randomText() : password;
  const source = await read(kubernetes, user, reference.name);
  // A User must not copy the keys of a cluster into a Secret of its own.
  const texts = source?.metadata.labels?.[clusterLabel] === undefined ? textsOf(source) : {};
  const given = Object.hasOwn(texts, reference.key) ? texts[reference.key]! : '';
  return given === ''
    ? stalled(
        'PasswordMissing',
        `The Secret ${reference.name} has no password under the key ${reference.key}. Create it.`,
      )
    : given;
}

async function keyPairOf(
  deps: SecretDependencies,
  user: User,
  { cluster, before }: { readonly cluster: BrokerCluster; readonly before: StringMap },
): Promise<KeyPair | Summary> {
  const { 'tls.crt': certificate, 'tls.key': key } = before;
  const pair = await clientCertificate(deps, cluster, {
    name: user.metadata.name,
    uri: certificateUri(certificateIdOf(user)),
    present: certificate === undefined || key === undefined ? undefined : { certificate, key },
  });
  return pair ?? working('ClusterNotReady', 'The cluster has no certificate authority yet.');
}
