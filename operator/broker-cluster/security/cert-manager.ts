/** The Certificate by which a cluster asks cert-manager for the server certificate of its listeners, and the result. */
import { clusterLabel } from '../../api/v1alpha1/group.ts';
import type { IssuerRef } from '../../api/v1alpha1/security.ts';
import { type Issuing, pairIn } from '../../runtime/authority.ts';
import type { KubeObject } from '../../runtime/kubernetes.ts';
import type { BrokerCluster } from '../../runtime/resources.ts';
import { type Secret, textsOf } from '../../runtime/secrets.ts';
import { type Summary, working } from '../../runtime/summary.ts';
import { withoutFinalPeriod } from '../../runtime/words.ts';
import type { TlsIdentity } from '../broker-admin.ts';
import * as names from '../objects/names.ts';
import type { PodCondition } from '../objects/objects.ts';

export interface Certificate extends KubeObject {
  readonly spec: object;
  readonly status?: { readonly conditions?: readonly PodCondition[] };
}

const isAddress = (name: string): boolean => /^[\d.]+$|:/.test(name);

export function certificateFor(
  cluster: BrokerCluster,
  issuerRef: IssuerRef,
  hosts: readonly string[],
): Certificate {
  const { name } = names.issuedKey({ namespace: '', name: cluster.metadata.name });
  return {
    apiVersion: 'cert-manager.io/v1',
    kind: 'Certificate',
    metadata: names.metadataFor(cluster, name),
    spec: {
      secretName: name,
      // Without the label, a User could copy the private key as its password.
      secretTemplate: { labels: { [clusterLabel]: cluster.metadata.name } },
      issuerRef: { name: issuerRef.name, kind: issuerRef.kind, group: issuerRef.group },
      // Java refuses some certificates whose subject is empty.
      subject: { organizations: [names.organization] },
      dnsNames: hosts.filter((host) => !isAddress(host)),
      ipAddresses: hosts.filter(isAddress),
      usages: ['server auth', 'digital signature', 'key encipherment'],
      privateKey: { encoding: 'PKCS8', rotationPolicy: 'Always' },
    },
  };
}

export interface Issued {
  readonly identity: TlsIdentity | 'pending';
  /** Set while the certificate is missing, has expired, or lacks a name. */
  readonly problem?: Summary;
}

export function issuedIn(
  { cryptography, clock }: Issuing,
  { certificate, secret }: { readonly certificate: Certificate; readonly secret: Secret | undefined },
  hosts: readonly string[],
): Issued {
  const texts = textsOf(secret);
  const pair = pairIn(texts, 'tls');
  const facts = pair && cryptography.inspect(pair);
  const identity = pair && facts ? { ...pair, trusted: texts['ca.crt'] ?? '' } : 'pending';
  if (facts !== undefined && facts.validUntil > clock.wall() && hosts.every((host) => facts.hasName(host)))
    return { identity };
  const { name } = certificate.metadata;
  const ready = certificate.status?.conditions?.find(
    ({ type, status }) => type === 'Ready' && status !== 'True',
  );
  const said = ready?.message === undefined ? '' : `: ${withoutFinalPeriod(ready.message)}`;
  const message = `cert-manager has not issued Certificate ${name} yet${said}. kubectl describe certificate ${name} shows the reason.`;
  return { identity, problem: working('WaitingForCertificate', message) };
}
