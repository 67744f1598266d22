// The SASL users of bitnami/kafka: those of clients, and the logins of brokers and controllers. They become JAAS lines and first SCRAM
// credentials. A JAAS line or file that the user has written takes precedence.

import { ConfigError } from '../config.ts';
import { jaasLine } from '../../common/peer/sasl/jaas.ts';
import { type BitnamiVariables, itemsOf } from './bitnami-variables.ts';
import type { ScramUser } from './sasl-arguments.ts';

const passwordMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
type PasswordMechanism = (typeof passwordMechanisms)[number];

const withPasswords = (list = ''): PasswordMechanism[] =>
  passwordMechanisms.filter((name) => itemsOf(list.toUpperCase()).includes(name));

const ofListener = (listener: string, key: string): string =>
  `listener.name.${listener.toLowerCase()}.${key}`;

const jaasKey = (listener: string, mechanism: PasswordMechanism): string =>
  ofListener(listener, `${mechanism.toLowerCase()}.sasl.jaas.config`);

type Passwords = ReadonlyMap<string, string>;
type NodeLogin = readonly [username: string, password: string];

export class BitnamiUsers {
  /** The variables that are missing, so that the published default password applies. */
  readonly defaultPasswords: Set<string> = new Set();
  readonly #from: BitnamiVariables;
  readonly #jaasFile: string | undefined;
  /** The SCRAM users to create, by mechanism and name. */
  readonly #scramUsers = new Map<string, ScramUser>();

  constructor(from: BitnamiVariables) {
    this.#from = from;
    this.#jaasFile =
      from.input.given.get('java.security.auth.login.config') ?? from.mounted('kafka_jaas.conf');
  }

  get scramUsers(): ScramUser[] {
    return [...this.#scramUsers.values()];
  }

  /** Throws ConfigError. */
  read(): void {
    const from = this.#from;
    const listeners = from.listenersWith(/^SASL_/);
    if (listeners.length === 0) return;
    from.fill('java.security.auth.login.config', this.#jaasFile, 'KAFKA_MOUNTED_CONF_DIR');
    if (from.input.hasOwnFile) return;
    from.fill('sasl.enabled.mechanisms', passwordMechanisms.join(), 'KAFKA_CFG_SASL_ENABLED_MECHANISMS');
    const forClients = listeners.filter((name) => !from.controllers.includes(name));
    for (const listener of listeners) {
      if (forClients.includes(listener)) this.#readForClients(listener, forClients[0]!);
      else this.#readForControllers(listener);
    }
  }

  #readForClients(listener: string, first: string): void {
    const { given } = this.#from.input;
    const clients = this.#clients();
    const forBrokers =
      given.get('inter.broker.listener.name') ?? given.get('security.inter.broker.protocol') ?? first;
    const [ofBrokers] = withPasswords(given.get('sasl.mechanism.inter.broker.protocol'));
    const enabled =
      given.get(ofListener(listener, 'sasl.enabled.mechanisms')) ?? given.get('sasl.enabled.mechanisms');
    for (const mechanism of withPasswords(enabled ?? passwordMechanisms.join())) {
      const needsJaas = !this.#hasJaas(listener, mechanism);
      const isForBrokers = needsJaas && listener === forBrokers.toUpperCase() && mechanism === ofBrokers;
      const login = isForBrokers ? this.#brokerLogin(clients) : undefined;
      if (needsJaas) this.#setJaas(listener, mechanism, clients, login);
      if (mechanism === 'PLAIN') continue;
      for (const [name, password] of [...clients, ...(login ? [login] : [])]) {
        const key = `${mechanism} ${name}`;
        // A client with the name of the brokers must not replace their password.
        if (name === login?.[0] || !this.#scramUsers.has(key))
          this.#scramUsers.set(key, { mechanism, name, password });
      }
    }
  }

  /** This listener accepts only the login of the nodes, not those of clients. */
  #readForControllers(listener: string): void {
    const from = this.#from;
    const [mechanism] = withPasswords(from.input.given.get('sasl.mechanism.controller.protocol'));
    if (mechanism === undefined) return;
    from.fill(
      ofListener(listener, 'sasl.enabled.mechanisms'),
      mechanism,
      'KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL',
    );
    if (this.#hasJaas(listener, mechanism)) return;
    const username = from.take('KAFKA_CONTROLLER_USER') ?? 'controller_user';
    this.#setJaas(listener, mechanism, new Map(), [username, this.#password('KAFKA_CONTROLLER_PASSWORD')]);
  }

  #password(variable: string): string {
    const password = this.#from.take(variable);
    if (password === undefined) this.defaultPasswords.add(variable);
    return password ?? 'bitnami';
  }

  /** The default user exists only if no source has users. */
  #clients(): Passwords {
    const from = this.#from;
    const names = from.take('KAFKA_BROKER_USER') ?? from.take('KAFKA_CLIENT_USERS');
    const secrets = from.take('KAFKA_BROKER_PASSWORD') ?? from.take('KAFKA_CLIENT_PASSWORDS');
    const hasOtherUsers =
      this.#jaasFile !== undefined ||
      from.input.variables['CAUDAL_ADD_SCRAM'] !== undefined ||
      from.input.given.keys().some((key) => key.endsWith('sasl.jaas.config'));
    if (hasOtherUsers && names === undefined && secrets === undefined) return new Map();
    const users = itemsOf(names ?? 'user');
    const passwords = itemsOf(secrets ?? this.#password('KAFKA_CLIENT_PASSWORDS'));
    if (users.length !== passwords.length)
      throw new ConfigError([
        `environment KAFKA_CLIENT_PASSWORDS: ${users.length} users need as many passwords, not ${passwords.length}; commas, semicolons and spaces separate them`,
      ]);
    return new Map(users.map((name, at) => [name, passwords[at]!]));
  }

  #brokerLogin(clients: Passwords): NodeLogin {
    const username = this.#from.take('KAFKA_INTER_BROKER_USER') ?? 'user';
    const variable = 'KAFKA_INTER_BROKER_PASSWORD';
    return [username, this.#from.take(variable) ?? clients.get(username) ?? this.#password(variable)];
  }

  #hasJaas(listener: string, mechanism: PasswordMechanism): boolean {
    const keys = [jaasKey(listener, mechanism), ofListener(listener, 'sasl.jaas.config')];
    return this.#jaasFile !== undefined || keys.some((key) => this.#from.input.given.has(key));
  }

  #setJaas(
    listener: string,
    mechanism: PasswordMechanism,
    users: Passwords,
    login: NodeLogin | undefined,
  ): void {
    const options: Record<string, string> = login ? { username: login[0], password: login[1] } : {};
    if (mechanism === 'PLAIN')
      for (const [name, password] of [...users, ...(login ? [login] : [])])
        options[`user_${name}`] = password;
    this.#from.set(jaasKey(listener, mechanism), jaasLine(mechanism, options), 'KAFKA_CLIENT_USERS');
  }
}
