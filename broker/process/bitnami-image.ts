// Converts the variables that only bitnami/kafka has: its users, and its certificates in fixed places. They fill in the settings that
// `KAFKA_CFG_*` leaves open. A variable that promises a protection which no listener has stops the start.

import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { ConfigError, type Setting } from '../config.ts';
import { jaasLine } from '../peer/sasl/jaas.ts';
import type { ScramUser } from './sasl-arguments.ts';

/** The variables that this module reads. */
export const bitnamiVariable: RegExp =
  /^KAFKA_(CLIENT_(USERS|PASSWORDS)|(BROKER|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(.+_)?CLIENT_AUTH))$/;

export interface BitnamiInput {
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** The settings of the other variables. */
  readonly given: ReadonlyMap<string, string>;
  /** The folders with mounted files. */
  readonly folders: readonly string[];
  /** A mounted `server.properties` replaces the users and certificates of the variables. */
  readonly hasOwnFile: boolean;
}

export interface BitnamiSettings {
  readonly settings: readonly Setting[];
  readonly scramUsers: readonly ScramUser[];
  /** The variables that are missing, so that the published default password applies. */
  readonly defaultPasswords: readonly string[];
  /** Variables of this module without an effect. */
  readonly ignored: readonly string[];
}

const passwordMechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
type Mechanism = (typeof passwordMechanisms)[number];

const defaultPassword = 'bitnami';

const itemsOf = (text = ''): string[] => text.split(/[,;\s]+/).filter((item) => item !== '');

/** Returns the protocol of each listener in `listeners` and in the map of protocols. */
export function listenerProtocols(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const pairs = (text: string): string[][] =>
    text.split(',').map((item) =>
      item
        .toUpperCase()
        .split(':')
        .map((word) => word.trim()),
    );
  const listeners = pairs(given.get('listeners') ?? 'PLAINTEXT').map(([name = '']) => [name, name] as const);
  const mapped = pairs(given.get('listener.security.protocol.map') ?? '').map(
    ([name = '', protocol = '']) => [name, protocol] as const,
  );
  return new Map([...listeners, ...mapped].filter(([name]) => name !== ''));
}

class BitnamiReader {
  readonly settings: Setting[] = [];
  readonly scramUsers: ScramUser[] = [];
  readonly defaultPasswords = new Set<string>();
  readonly used = new Set<string>();
  readonly #input: BitnamiInput;
  readonly #protocols: ReadonlyMap<string, string>;
  readonly #controllers: readonly string[];

  constructor(input: BitnamiInput) {
    this.#input = input;
    this.#protocols = listenerProtocols(input.given);
    this.#controllers = itemsOf(input.given.get('controller.listener.names')?.toUpperCase());
  }

  #take(variable: string): string | undefined {
    this.used.add(variable);
    return this.#input.variables[variable] || undefined;
  }

  #set(key: string, text: string | undefined, variable: string): void {
    if (text !== undefined) this.settings.push({ key, text, source: `environment ${variable}` });
  }

  #fill(key: string, text: string | undefined, variable: string): void {
    if (!this.#input.given.has(key)) this.#set(key, text, variable);
  }

  #listenersWith(protocol: RegExp, isShared = false): string[] {
    const { given } = this.#input;
    const own = itemsOf(given.get('listeners')?.toUpperCase()).map((item) => item.split(':')[0]);
    // A map often lists all four protocols. A controller alone often has the variables of the brokers, without their listeners.
    const counts = (name: string): boolean =>
      own.includes(name) ||
      this.#controllers.includes(name) ||
      (isShared && given.get('process.roles') === 'controller');
    return [...this.#protocols]
      .filter(([name, text]) => protocol.test(text) && counts(name))
      .map(([name]) => name);
  }

  #mounted(name: string): string | undefined {
    return this.#input.folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
  }

  /** Files for other images often have a stray variable of Bitnami. They must not get its defaults. */
  get isForBitnami(): boolean {
    const isOwn = (name: string): boolean =>
      bitnamiVariable.test(name) || /^KAFKA_CFG_(LISTENERS|LISTENER_SECURITY_PROTOCOL_MAP)$/.test(name);
    return (
      Object.entries(this.#input.variables).some(([name, text]) => text && isOwn(name)) ||
      ['certs/kafka.keystore.jks', 'kafka_jaas.conf'].some((name) => this.#mounted(name) !== undefined)
    );
  }

  /** Returns a problem for each variable that promises a protection which no listener has. */
  emptyPromises(): string[] {
    const [sasl, tls] = [this.#listenersWith(/^SASL_/, true), this.#listenersWith(/SSL$/, true)];
    const lacks = (name: string, text: string): string | undefined => {
      if (name === 'ALLOW_PLAINTEXT_LISTENER')
        return /^(yes|true|1)$/i.test(text) || sasl.length + tls.length > 0 ? undefined : 'TLS or SASL';
      if (!bitnamiVariable.test(name) || name === 'KAFKA_TLS_TYPE') return undefined;
      if (name.endsWith('CLIENT_AUTH') && text === 'none') return undefined;
      const listener = /^KAFKA_TLS_(.+)_CLIENT_AUTH$/.exec(name)?.[1];
      if (listener !== undefined) return tls.includes(listener) ? undefined : `the name ${listener} and TLS`;
      if (/^KAFKA_(TLS|CERTIFICATE)/.test(name)) return tls.length > 0 ? undefined : 'TLS';
      if (/^KAFKA_(CLIENT|BROKER)/.test(name))
        return sasl.some((one) => !this.#controllers.includes(one)) ? undefined : 'SASL for clients';
      return sasl.length > 0 ? undefined : 'SASL';
    };
    return Object.entries(this.#input.variables).flatMap(([name, text]) => {
      const lacking = text ? lacks(name, text) : undefined;
      return lacking === undefined
        ? []
        : `environment ${name}: it protects nothing, because no listener has ${lacking}; change listener.security.protocol.map, or remove the variable`;
    });
  }

  readTls(): void {
    const listeners = this.#listenersWith(/SSL$/);
    const { given, folders } = this.#input;
    for (const listener of listeners) {
      const variable = `KAFKA_TLS_${listener}_CLIENT_AUTH`;
      this.#set(`listener.name.${listener.toLowerCase()}.ssl.client.auth`, this.#take(variable), variable);
    }
    if (listeners.length === 0) return;
    const clientAuth = this.#take('KAFKA_TLS_CLIENT_AUTH') ?? given.get('ssl.client.auth') ?? 'required';
    this.#set('ssl.client.auth', clientAuth, 'KAFKA_TLS_CLIENT_AUTH');
    const type = this.#take('KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS';
    if (type !== 'JKS' && type !== 'PEM')
      throw new ConfigError([`environment KAFKA_TLS_TYPE: ${type} is neither JKS nor PEM`]);
    const password = this.#take('KAFKA_CERTIFICATE_PASSWORD');
    const path = (name: string): string => this.#mounted(`certs/${name}`) ?? join(folders[0]!, 'certs', name);
    this.#fill('ssl.key.password', password, 'KAFKA_CERTIFICATE_PASSWORD');
    for (const store of ['keystore', 'truststore']) {
      if (type === 'JKS') this.#fill(`ssl.${store}.password`, password, 'KAFKA_CERTIFICATE_PASSWORD');
      const named = store === 'truststore' ? this.#take('KAFKA_TLS_TRUSTSTORE_FILE') : undefined;
      const ownStore = new RegExp(`ssl\\.${store}\\.(location|key|certificates)$`);
      const file = `kafka.${store}.${type.toLowerCase()}`;
      const own = [...given.keys()].filter((key) => ownStore.test(key));
      // A store of one listener leaves the mounted one to the other listeners.
      const isReplaced = this.#mounted(`certs/${file}`)
        ? own.some((key) => key.startsWith('ssl.'))
        : own.length > 0;
      if (named === undefined && isReplaced) continue;
      this.#set(`ssl.${store}.location`, named ?? path(file), 'KAFKA_TLS_TYPE');
      this.#set(`ssl.${store}.type`, type, 'KAFKA_TLS_TYPE');
      if (type === 'PEM' && store === 'keystore')
        this.#set('ssl.keystore.key.location', path('kafka.keystore.key'), 'KAFKA_TLS_TYPE');
    }
  }

  #password(variable: string): string {
    const password = this.#take(variable);
    if (password === undefined) this.defaultPasswords.add(variable);
    return password ?? defaultPassword;
  }

  /** The default user exists only if no source has users. */
  #clients(hasOtherUsers: boolean): Map<string, string> {
    const names = this.#take('KAFKA_BROKER_USER') ?? this.#take('KAFKA_CLIENT_USERS');
    const given = this.#take('KAFKA_BROKER_PASSWORD') ?? this.#take('KAFKA_CLIENT_PASSWORDS');
    if (hasOtherUsers && names === undefined && given === undefined) return new Map();
    const [users, passwords] = [
      itemsOf(names ?? 'user'),
      itemsOf(given ?? this.#password('KAFKA_CLIENT_PASSWORDS')),
    ];
    if (users.length !== passwords.length)
      throw new ConfigError([
        `environment KAFKA_CLIENT_PASSWORDS: ${users.length} users need as many passwords, not ${passwords.length}; commas, semicolons and spaces separate them`,
      ]);
    return new Map(users.map((name, at) => [name, passwords[at]!]));
  }

  #hasJaas(listener: string, mechanism: Mechanism): boolean {
    const { given } = this.#input;
    const prefix = `listener.name.${listener.toLowerCase()}.`;
    const keys = [`${prefix}${mechanism.toLowerCase()}.sasl.jaas.config`, `${prefix}sasl.jaas.config`];
    return this.#jaasFile !== undefined || keys.some((key) => given.has(key));
  }

  get #jaasFile(): string | undefined {
    return this.#input.given.get('java.security.auth.login.config') ?? this.#mounted('kafka_jaas.conf');
  }

  #setJaas(listener: string, mechanism: Mechanism, users: ReadonlyMap<string, string>, login?: Login): void {
    const all = mechanism === 'PLAIN' ? [...users, ...(login ? [[login.username, login.password]] : [])] : [];
    const options = {
      ...login,
      ...Object.fromEntries(all.map(([name, password]) => [`user_${name}`, password])),
    };
    const key = `listener.name.${listener.toLowerCase()}.${mechanism.toLowerCase()}.sasl.jaas.config`;
    this.#set(key, jaasLine(mechanism, options), 'KAFKA_CLIENT_USERS');
  }

  readJaasFile(): void {
    this.#fill('java.security.auth.login.config', this.#jaasFile, 'KAFKA_MOUNTED_CONF_DIR');
  }

  readSasl(): void {
    const { given, variables } = this.#input;
    const listeners = this.#listenersWith(/^SASL_/);
    if (listeners.length === 0) return;
    this.readJaasFile();
    const enabled = given.get('sasl.enabled.mechanisms') ?? 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512';
    this.#fill('sasl.enabled.mechanisms', enabled, 'KAFKA_CFG_SASL_ENABLED_MECHANISMS');
    for (const listener of listeners.filter((name) => this.#controllers.includes(name)))
      this.#readController(listener);
    const forClients = listeners.filter((name) => !this.#controllers.includes(name));
    if (forClients.length === 0) return;
    const clients = this.#clients(
      this.#jaasFile !== undefined ||
        variables['CAUDAL_ADD_SCRAM'] !== undefined ||
        given.keys().some((key) => key.endsWith('sasl.jaas.config')),
    );
    const mechanismsOf = (listener: string): Mechanism[] =>
      withPasswords(given.get(`listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`) ?? enabled);
    for (const mechanism of new Set(forClients.flatMap(mechanismsOf)))
      if (mechanism !== 'PLAIN')
        for (const [name, password] of clients) this.scramUsers.push({ mechanism, name, password });
    const forBrokers = (
      given.get('inter.broker.listener.name') ??
      given.get('security.inter.broker.protocol') ??
      forClients[0]!
    ).toUpperCase();
    const [ofBrokers] = withPasswords(given.get('sasl.mechanism.inter.broker.protocol'));
    for (const listener of forClients)
      for (const mechanism of mechanismsOf(listener)) {
        if (this.#hasJaas(listener, mechanism)) continue;
        const isForBrokers = listener === forBrokers && mechanism === ofBrokers;
        this.#setJaas(
          listener,
          mechanism,
          clients,
          isForBrokers ? this.#brokerLogin(mechanism, clients) : undefined,
        );
      }
  }

  #brokerLogin(mechanism: Mechanism, clients: ReadonlyMap<string, string>): Login {
    const username = this.#take('KAFKA_INTER_BROKER_USER') ?? 'user';
    const variable = 'KAFKA_INTER_BROKER_PASSWORD';
    const password = this.#take(variable) ?? clients.get(username) ?? this.#password(variable);
    if (mechanism !== 'PLAIN') {
      const same = this.scramUsers.findIndex(
        (user) => user.mechanism === mechanism && user.name === username,
      );
      this.scramUsers.splice(same < 0 ? this.scramUsers.length : same, 1, {
        mechanism,
        name: username,
        password,
      });
    }
    return { username, password };
  }

  /** The listener of a controller accepts only the login of the nodes, not those of clients. */
  #readController(listener: string): void {
    const [mechanism] = withPasswords(this.#input.given.get('sasl.mechanism.controller.protocol'));
    if (mechanism === undefined) return;
    const key = `listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`;
    this.#fill(key, mechanism, 'KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL');
    if (this.#hasJaas(listener, mechanism)) return;
    const username = this.#take('KAFKA_CONTROLLER_USER') ?? 'controller_user';
    this.#setJaas(listener, mechanism, new Map(), {
      username,
      password: this.#password('KAFKA_CONTROLLER_PASSWORD'),
    });
  }
}

interface Login {
  readonly username: string;
  readonly password: string;
}

/** Returns the mechanisms in a list that have users with passwords. */
const withPasswords = (list = ''): Mechanism[] =>
  passwordMechanisms.filter((name) => itemsOf(list.toUpperCase()).includes(name));

/** Throws ConfigError. */
export function readBitnami(input: BitnamiInput): BitnamiSettings {
  const reader = new BitnamiReader(input);
  const problems = reader.emptyPromises();
  if (problems.length > 0) throw new ConfigError(problems);
  if (input.hasOwnFile) reader.readJaasFile();
  else if (reader.isForBitnami) {
    reader.readTls();
    reader.readSasl();
  }
  const { settings, scramUsers, defaultPasswords, used } = reader;
  const ignored = Object.keys(input.variables).filter(
    (name) => bitnamiVariable.test(name) && !used.has(name),
  );
  return { settings, scramUsers, defaultPasswords: [...defaultPasswords], ignored };
}
