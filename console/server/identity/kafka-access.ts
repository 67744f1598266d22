/** Creates the Kafka clients of the console. Addresses and TLS come only from the configuration, and credentials only from callers. */
import { Cluster } from '../../../client/cluster.ts';
import { ConnectionError, KafkaClientError } from '../../../client/errors.ts';
import { securePorts, tokenPorts } from '../../../client/secure-ports.ts';
import type { ClientPorts } from '../../../client/ports.ts';
import { systemClientPorts } from '../../../common/os/client-ports.ts';
import { unverifiedClaims } from '../../../common/os/openid/results.ts';
import { jaasLine } from '../../../common/peer/sasl/jaas.ts';
import type { SecurityPorts } from '../../../common/peer/secure-network.ts';
import { saslHandshakeApi, saslHandshakeRequest } from '../../../common/protocol/generated/sasl-handshake.ts';
import { consoleClientId } from '../../api/names.ts';
import type { Credentials, SignInMechanism } from '../../api/session.ts';
import { HttpError } from '../http/errors.ts';
import { connectTimeoutMs, retryTimeoutMs } from '../limits.ts';
import type { ConsoleOptions } from '../options.ts';
import { type PersonLogin, RegistryFinder } from '../schemas/connection.ts';
import { Identity } from './identity.ts';
import type { ProviderLogin } from './provider-login.ts';

const strongestFirst: readonly SignInMechanism[] = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN', 'OAUTHBEARER'];
const tokenLogin = { mechanism: 'OAUTHBEARER', username: '', password: '' } as const;

/** True if a broker has refused the credentials. A failed TLS handshake also has the reason `insecure`, but is no fault of the caller. */
export const isRefusedLogin = (error: unknown): boolean =>
  error instanceof ConnectionError &&
  error.reason === 'insecure' &&
  error.message.startsWith('cannot log in');

/** The subject of a JWT. It is only shown, and only after a broker has accepted the token. */
function subjectOf(token: string): string {
  const subject = unverifiedClaims(token)?.['sub'];
  return typeof subject === 'string' ? subject : 'token';
}

export class KafkaAccess {
  readonly #options: ConsoleOptions;
  /** The ports for connections without a login. They use TLS if the listener has it. */
  readonly #ports: SecurityPorts;
  #offered: readonly string[] | undefined;

  private constructor(options: ConsoleOptions, ports: SecurityPorts) {
    this.#options = options;
    this.#ports = ports;
  }

  /** Reads the settings, and does not connect yet. Rejects with SettingsError. */
  static async create(options: ConsoleOptions): Promise<KafkaAccess> {
    const protocol = (options.settings.get('security.protocol') ?? 'PLAINTEXT').replace(/^\s*SASL_/i, '');
    const settings = new Map(options.settings).set('security.protocol', protocol);
    return new KafkaAccess(options, await securePorts(systemClientPorts(), settings));
  }

  anonymous(): Identity {
    return new Identity(undefined, () => this.#client(this.#ports), new RegistryFinder(this.#options));
  }

  /** The mechanisms of the listener, with the configured one first. All mechanisms while no broker has answered. */
  async mechanisms(): Promise<readonly SignInMechanism[]> {
    this.#offered ??= await this.#askForMechanisms();
    const configured = this.#options.settings.get('sasl.mechanism')?.trim().toUpperCase();
    return strongestFirst
      .filter((name) => this.#offered?.includes(name) ?? true)
      .sort((left, right) => Number(right === configured) - Number(left === configured));
  }

  /** Creates an identity, without letting a broker check the credentials. Rejects with HttpError. */
  async identityOf(credentials: Credentials): Promise<Identity> {
    const { username = '', password = '', token } = credentials;
    const fits = (name: SignInMechanism): boolean =>
      (name === 'OAUTHBEARER') === (token !== undefined) && name === (credentials.mechanism ?? name);
    const offered = await this.mechanisms();
    const mechanism = offered.find(fits);
    if (mechanism === undefined) throw new HttpError(400, `The cluster offers only ${offered.join(', ')}.`);
    // Control characters separate the fields of SASL messages.
    if ((token === undefined ? [username, password] : [token]).some((text) => !/^\P{Cc}+$/u.test(text)))
      throw new HttpError(400, 'Give a username and a password, or a token, without control characters.');
    if (token === undefined) return this.#identity(username, { mechanism, username, password, token });
    return this.#identity(subjectOf(token), { ...tokenLogin, token: () => Promise.resolve(token) });
  }

  /** Creates the identity of a single sign-on, without letting a broker check its token. Rejects with HttpError. */
  async identityWith(login: ProviderLogin): Promise<Identity> {
    // The administrator may have enabled the mechanism since the brokers were asked.
    if (this.#offered?.includes('OAUTHBEARER') === false) this.#offered = undefined;
    if (!(await this.mechanisms()).includes('OAUTHBEARER'))
      throw new HttpError(
        400,
        'The brokers accept no tokens. Ask an administrator to add OAUTHBEARER to sasl.enabled.mechanisms, and to set sasl.oauthbearer.jwks.endpoint.url.',
      );
    return this.#identity(login.person.subject, { ...tokenLogin, token: () => login.token() }, login);
  }

  async #identity(user: string, person: PersonLogin, login?: ProviderLogin): Promise<Identity> {
    const { mechanism, username, password, token } = person;
    const settings = new Map([
      // `#ports` has TLS already.
      ['security.protocol', 'SASL_PLAINTEXT'],
      ['sasl.mechanism', mechanism],
      ['sasl.jaas.config', jaasLine(mechanism, token === undefined ? { username, password } : {})],
    ]);
    const ports =
      token === undefined
        ? await securePorts(this.#ports, settings)
        : await tokenPorts(this.#ports, settings, token);
    return new Identity(user, () => this.#client(ports), new RegistryFinder(this.#options, person), login);
  }

  async #askForMechanisms(): Promise<readonly string[] | undefined> {
    const cluster = this.#client(this.#ports);
    try {
      const request = saslHandshakeRequest({ mechanism: 'SCRAM-SHA-512' });
      const { mechanisms } = await (await cluster.any()).request(saslHandshakeApi, request);
      return mechanisms.length === 0 ? undefined : mechanisms;
    } catch (error) {
      if (error instanceof KafkaClientError) return undefined;
      throw error;
    } finally {
      cluster.close();
    }
  }

  #client(ports: ClientPorts): Cluster {
    const { bootstrap, timeoutMs } = this.#options;
    return new Cluster(ports, {
      bootstrap,
      clientId: consoleClientId,
      connectTimeoutMs: Math.min(timeoutMs, connectTimeoutMs),
      requestTimeoutMs: timeoutMs,
      retryTimeoutMs: Math.min(timeoutMs, retryTimeoutMs),
    });
  }
}
