// A broker signs the IAM login of a mirror with its own identity at AWS. Whoever gets such a token can use it at each MSK cluster of that
// region. So a broker signs only for the hosts in `caudal.mirror.aws.allowed.hosts`, and only if a public authority confirms their names.

import type { ConfigValues } from '../../../core/metadata/configs.ts';

/**
 * In an item of `allowed`, a leading `*.` stands for one or more labels. A leading `*-` stands for one word,
 * because the hosts of MSK Serverless are `boot-ID.…` and `b1-ID.…`.
 */
export function iamHostProblem(host: string, allowed: readonly string[]): string | undefined {
  const name = host.toLowerCase();
  const matches = (item: string): boolean =>
    item.startsWith('*.')
      ? name.endsWith(item.slice(1))
      : name === item || name.replace(/^[a-z0-9]+-/, '*-') === item;
  return /^[a-z0-9.-]+$/.test(name) && allowed.some((item) => matches(item.toLowerCase()))
    ? undefined
    : `The IAM login needs ${host} in caudal.mirror.aws.allowed.hosts of the brokers.`;
}

/** With these settings, the author of a mirror could let another server pass for an allowed host. */
export function iamTrustProblem(values: ConfigValues): string | undefined {
  const checksNames = values.get('ssl.endpoint.identification.algorithm')?.trim() !== '';
  const name =
    ['ssl.truststore.certificates', 'ssl.server.name'].find((one) => values.has(one)) ??
    (checksNames ? undefined : 'ssl.endpoint.identification.algorithm');
  return (
    name &&
    `The IAM login does not allow ${name}. The certificates of Amazon MSK are from a public authority.`
  );
}
