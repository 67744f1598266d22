/**
 * Reports the certificates and addresses that the user has chosen for clients, and that a BrokerCluster cannot express. Clients may fail
 * without them, so they count as left out. Their loss opens nothing, so the listener or cluster stays in the output.
 */
import { bootstrapName } from '../../../operator/broker-cluster/objects/names.ts';
import type { ConversionResult } from '../result.ts';
import type { SourceField } from '../source-field.ts';

function trustAdvice({ source }: ConversionResult): string {
  return `Set spec.security.issuerRef to an issuer of cert-manager that they trust, or give them ca.crt of the ConfigMap ${source.name}-ca`;
}

function reportLoss(result: ConversionResult, field: SourceField, text: string): void {
  if (field.take() !== undefined) result.leaveOut(field, text);
}

export function reportCertificatesAndAddresses(
  result: ConversionResult,
  configuration: SourceField,
  { isInternal, hasTls }: { readonly isInternal: boolean; readonly hasTls: boolean },
): void {
  const bootstrap = configuration.at('bootstrap');
  const addressAdvice = isInternal
    ? `Give them the address of the Service ${bootstrapName(result.source.name)}`
    : 'Give them the new address, or set advertisedHost of the listener to one name or address that leads to its new Service';

  const certificate = configuration.at('brokerCertChainAndKey');
  const names = bootstrap.at('alternativeNames');
  if (hasTls) {
    reportLoss(
      result,
      certificate,
      `the listener gets another certificate, so clients that trust only yours will fail. ${trustAdvice(result)}`,
    );
    if (names.items().length > 0)
      reportLoss(
        result,
        names,
        `the new certificate lacks these names, so clients that use them will fail. ${addressAdvice}`,
      );
  } else {
    for (const field of [certificate, names]) result.drop(field, 'the listener has no TLS');
  }

  for (const key of ['host', 'loadBalancerIP', 'externalIPs'])
    reportLoss(result, bootstrap.at(key), `clients do not reach the new cluster there. ${addressAdvice}`);

  const brokers = configuration.at('brokers').items();
  const advertisedAdvice = isInternal
    ? 'They get the host names of the pods. Clients that cannot reach those need a listener of type NodePort or LoadBalancer'
    : 'If clients connect through a proxy or NAT, set advertisedHost and advertisedPort of the listener';
  for (const key of ['advertisedHost', 'advertisedPort'])
    for (const field of [configuration.at(`${key}Template`), ...brokers.map((broker) => broker.at(key))])
      reportLoss(result, field, `clients get other addresses of the brokers. ${advertisedAdvice}`);
}

/** Reports an authority that the user has given to Strimzi. One that Strimzi has generated gets only a note. */
export function reportAuthorities(result: ConversionResult, spec: SourceField): void {
  const losses = {
    clusterCa: `your authority does not sign the new certificates, so clients that trust only it will fail. ${trustAdvice(result)}`,
    clientsCa:
      'the brokers do not accept client certificates from your authority. Give each client the certificate from the Secret of its User',
  };
  for (const [key, loss] of Object.entries(losses)) {
    const field = spec.at(key);
    if (field.at('generateCertificateAuthority').flag() === false) reportLoss(result, field, loss);
    else result.drop(field, 'the operator creates its own certificate authorities');
  }
}
