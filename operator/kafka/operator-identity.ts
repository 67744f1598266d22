/**
 * The identity of the operator in each cluster: a token for the admin port, and a client certificate if the brokers have TLS. Both come from
 * Secrets, which the BrokerCluster controller keeps up to date in the same cache. Each new connection gets the current ones.
 *
 * Host names are not verified, since the operator also connects to the addresses of pods. The cluster authority signs server certificates
 * only for the brokers of its own cluster.
 */
import type { systemClientPorts } from '../../common/os/client-ports.ts';
import { ConnectError } from '../../common/port/network.ts';
import type { ClientPorts } from '../../client/ports.ts';
import { securePorts } from '../../client/secure-ports.ts';
import type { TlsIdentity } from '../broker-cluster/broker-admin.ts';
import { tokensKey } from '../broker-cluster/objects/names.ts';
import { authoritiesIn, authorityKey, trustedOf } from '../runtime/authority.ts';
import { BrokersUnavailableError } from '../runtime/brokers.ts';
import { KubeError, type ObjectKey } from '../runtime/kubernetes.ts';
import type { ObjectCache } from '../runtime/object-cache.ts';
import { secrets } from '../runtime/resources.ts';
import { type Secret, textsOf } from '../runtime/secrets.ts';
import type { AdminCredentials } from './admin-http.ts';

type SystemPorts = ReturnType<typeof systemClientPorts>;

export const portsWith = (
  ports: SystemPorts,
  { certificate, key, trusted }: TlsIdentity,
): Promise<ClientPorts> =>
  securePorts(
    ports,
    new Map([
      ['security.protocol', 'SSL'],
      ['ssl.keystore.type', 'PEM'],
      ['ssl.keystore.key', key],
      ['ssl.keystore.certificate.chain', certificate],
      ['ssl.truststore.type', 'PEM'],
      ['ssl.truststore.certificates', trusted],
      ['ssl.endpoint.identification.algorithm', ''],
    ]),
  );

/** Methods reject with BrokersUnavailableError. */
export class OperatorIdentity {
  readonly #cache: ObjectCache | undefined;
  readonly #cluster: ObjectKey;

  /** Without a cache, the operator is anonymous. */
  constructor(cache: ObjectCache | undefined, cluster: ObjectKey) {
    this.#cache = cache;
    this.#cluster = cluster;
  }

  async credentialsFor(url: string): Promise<AdminCredentials> {
    const token = textsOf(await this.#secret(tokensKey(this.#cluster)))['operator'];
    return { token, trusted: url.startsWith('https:') ? (await this.#tls()).trusted : undefined };
  }

  /** Returns ports whose connections use TLS. */
  secure(ports: SystemPorts): ClientPorts {
    const connect: ClientPorts['network']['connect'] = async (target, open) => {
      const identity = await this.#tls().catch((error: Error) => {
        throw new ConnectError('other', error.message);
      });
      return (await portsWith(ports, identity)).network.connect(target, open);
    };
    return { ...ports, network: { connect } };
  }

  async #tls(): Promise<TlsIdentity> {
    const key = authorityKey(this.#cluster);
    const authorities = authoritiesIn(await this.#secret(key));
    if (authorities?.operator === undefined)
      throw new BrokersUnavailableError(`Secret ${key.name} has no certificate of the operator yet`);
    return { ...authorities.operator, trusted: trustedOf(authorities, 'cluster') };
  }

  async #secret(key: ObjectKey): Promise<Secret | undefined> {
    try {
      return await this.#cache?.get<Secret>(secrets, key, Infinity);
    } catch (error) {
      if (!(error instanceof KubeError)) throw error;
      throw new BrokersUnavailableError(`Secret ${key.name} cannot be read: ${error.message}`);
    }
  }
}
