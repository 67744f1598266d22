// The variables that only bitnami/kafka has, and the settings that are made from them. It remembers which variables were read.

import { existsSync } from 'node:fs';
import { join } from 'node:path';

import type { Setting } from '../config.ts';

export const bitnamiVariable: RegExp =
  /^KAFKA_(CLIENT_(USERS|PASSWORDS)|(BROKER|INTER_BROKER|CONTROLLER)_(USER|PASSWORD)|CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(.+_)?CLIENT_AUTH))$/;

export interface BitnamiInput {
  readonly variables: Readonly<Record<string, string | undefined>>;
  /** The settings of the other variables, and of mounted files. */
  readonly given: ReadonlyMap<string, string>;
  /** The folders with mounted files. */
  readonly folders: readonly string[];
  /** A mounted `server.properties` replaces the users and certificates of the variables. */
  readonly hasOwnFile: boolean;
}

export const itemsOf = (text = ''): string[] => text.split(/[,;\s]+/).filter((item) => item !== '');

const listenerNames = (given: ReadonlyMap<string, string>): string[] =>
  itemsOf(given.get('listeners') ?? 'PLAINTEXT').map((item) => item.split(':')[0]!.toUpperCase());

/** Returns the protocol of each listener in `listeners` and in the map of protocols. */
export function listenerProtocols(given: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const map = given.get('listener.security.protocol.map')?.toUpperCase() ?? '';
  return new Map([
    ...listenerNames(given).map((name) => [name, name] as const),
    ...map.matchAll(/([\w-]+)\s*:\s*(\w+)/g).map(([, name, protocol]) => [name!, protocol!] as const),
  ]);
}

export class BitnamiVariables {
  readonly input: BitnamiInput;
  readonly settings: Setting[] = [];
  /** Names of the listeners for controllers. */
  readonly controllers: readonly string[];
  readonly #used = new Set<string>();

  constructor(input: BitnamiInput) {
    this.input = input;
    this.controllers = itemsOf(input.given.get('controller.listener.names')?.toUpperCase());
  }

  get unused(): string[] {
    return Object.keys(this.input.variables).filter(
      (name) => bitnamiVariable.test(name) && !this.#used.has(name),
    );
  }

  take(variable: string): string | undefined {
    this.#used.add(variable);
    return this.input.variables[variable] || undefined;
  }

  set(key: string, text: string | undefined, variable: string): void {
    if (text !== undefined) this.settings.push({ key, text, source: `environment ${variable}` });
  }

  /** Sets the key as `set` does, unless another source has set it. */
  fill(key: string, text: string | undefined, variable: string): void {
    if (!this.input.given.has(key)) this.set(key, text, variable);
  }

  /** A map of protocols often lists all four. So only the listeners that this node uses count, unless `ofOtherNodes` is true. */
  listenersWith(protocol: RegExp, ofOtherNodes = false): string[] {
    const { given } = this.input;
    const own = [...listenerNames(given), ...this.controllers];
    return [...listenerProtocols(given)]
      .filter(([name, text]) => protocol.test(text) && (ofOtherNodes || own.includes(name)))
      .map(([name]) => name);
  }

  /** Returns the path of a mounted file. */
  mounted(name: string): string | undefined {
    return this.input.folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
  }
}
