/**
 * Address and credentials of the API server. The Kubernetes library reads them from a kubeconfig (certificates, tokens, exec
 * plugins) or from the service account of the pod. Each request asks the library again, so a token that changed on disk is used.
 * After a rejected token the whole configuration is read again.
 *
 * Invariants:
 * - A request for credentials ends within a time limit, with credentials or an error.
 * - Simultaneous requests share one lookup, so a plugin is not started for each of them.
 */
import { readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { delimiter, dirname } from 'node:path';
import { KubeConfig } from '@kubernetes/client-node';
import { decodeText } from '../../common/base/text-decoding.ts';
import { type PluginBounds, startPlugin } from './exec-plugin.ts';

/** The kubeconfig cannot be read, or has no usable server. */
export class KubeConfigError extends Error {
  override readonly name = 'KubeConfigError';
}

export interface KubeConfigChoice {
  /** Path of a kubeconfig. If undefined: KUBECONFIG, then ~/.kube/config, then the service account of the pod. */
  readonly file: string | undefined;
  /** Name of a context. If undefined: the current context of the file. */
  readonly context: string | undefined;
}

export interface KubeAccessOptions extends KubeConfigChoice {
  /** Time limit for getting credentials, from an exec plugin or over the network. */
  readonly credentialsLimitMs?: number;
}

/** Plugins of cloud providers take seconds to get a new token. */
const credentialsLimitMsDefault = 30_000;

/** The credentials of a request: TLS options and headers. */
export interface Credentials {
  readonly tls: Pick<RequestOptions, 'ca' | 'cert' | 'key' | 'rejectUnauthorized' | 'servername'>;
  readonly headers: Readonly<Record<string, string>>;
  /** Set if the kubeconfig has a proxy. */
  readonly agent: RequestOptions['agent'] | undefined;
}

const inClusterNamespaceFile = '/var/run/secrets/kubernetes.io/serviceaccount/namespace';

/** Replaces the function with which the library starts plugins by `startPlugin`, which has limits. */
function limitPlugins(config: KubeConfig, bounds: () => PluginBounds): void {
  for (const authenticator of config['authenticators']) {
    if (!('execFn' in authenticator)) continue;
    authenticator.execFn = (command: string, words: readonly string[] = [], options: object = {}) =>
      startPlugin(command, words, { ...options, ...bounds() });
  }
}

/** The library reads only UTF-8. But `kubectl config view > FILE` writes UTF-16 in PowerShell, and kubectl reads that. */
class TextKubeConfig extends KubeConfig {
  override loadFromFile(file: string): void {
    this.loadFromString(decodeText(readFileSync(file)));
    this.makePathsAbsolute(dirname(file));
  }
}

/** Loads the kubeconfig. Throws KubeConfigError. */
function load({ file, context }: KubeConfigChoice, bounds: () => PluginBounds): KubeConfig {
  const config = new TextKubeConfig();
  const [first, ...others] =
    file === undefined ? (process.env['KUBECONFIG'] ?? '').split(delimiter).filter(Boolean) : [file];
  try {
    if (first === undefined) config.loadFromDefault();
    else config.loadFromFile(first);
    for (const path of others) {
      const other = new TextKubeConfig();
      other.loadFromFile(path);
      config.mergeConfig(other);
    }
  } catch (error) {
    const where = file ?? process.env['KUBECONFIG'] ?? 'the default kubeconfig';
    // The further lines quote the file, which has credentials.
    throw new KubeConfigError(`${where} cannot be read: ${(error as Error).message.split('\n')[0]}`);
  }
  limitPlugins(config, bounds);
  if (context !== undefined) config.setCurrentContext(context);
  if (config.getCurrentCluster() === null)
    throw new KubeConfigError(`the kubeconfig has no cluster for context ${config.getCurrentContext()}`);
  return config;
}

export class KubeAccess {
  readonly server: URL;
  readonly #choice: KubeConfigChoice;
  readonly #limitMs: number;
  #config: KubeConfig;
  /** The lookup in progress, which simultaneous requests share. */
  #pending: Promise<Credentials> | undefined;
  #plugins = new AbortController();

  /** Throws KubeConfigError. */
  constructor({ credentialsLimitMs = credentialsLimitMsDefault, ...choice }: KubeAccessOptions) {
    this.#choice = choice;
    this.#limitMs = credentialsLimitMs;
    this.#config = this.#load();
    const { server } = this.#config.getCurrentCluster()!;
    if (!URL.canParse(server))
      throw new KubeConfigError(`the address of the API server is not a valid URL: ${server}`);
    this.server = new URL(server);
    if (this.server.protocol === 'http:' && this.#config.getCurrentCluster()?.skipTLSVerify !== true)
      throw new KubeConfigError(
        `${server} does not use TLS. To allow this, set insecure-skip-tls-verify: true in the kubeconfig`,
      );
  }

  /** The namespace of the context, or else that of the pod. */
  get namespace(): string {
    const named = this.#config.getContextObject(this.#config.getCurrentContext())?.namespace;
    if (named !== undefined && named !== '') return named.trim();
    try {
      return readFileSync(inClusterNamespaceFile, 'utf8').trim();
    } catch {
      return 'default';
    }
  }

  /** Returns the credentials for a request. Rejects with the reason after a failure or the time limit. */
  credentials(): Promise<Credentials> {
    if (this.#pending !== undefined) return this.#pending;
    const pending = this.#within(this.#read()).finally(() => {
      if (this.#pending === pending) this.#pending = undefined;
    });
    this.#pending = pending;
    return pending;
  }

  async #within(read: Promise<Credentials>): Promise<Credentials> {
    // One second longer than the limit of a plugin, whose error names the plugin.
    const limitMs = this.#limitMs + 1000;
    const timeout = Promise.withResolvers<never>();
    const timer = setTimeout(() => timeout.reject(new Error(`no response in ${limitMs} ms`)), limitMs);
    try {
      return await Promise.race([read, timeout.promise]);
    } catch (error) {
      const reason = error instanceof Error ? error.message.trim() : '';
      throw new Error(`no credentials: ${reason === '' ? 'the provider failed without a message' : reason}`, {
        cause: error,
      });
    } finally {
      clearTimeout(timer);
    }
  }

  async #read(): Promise<Credentials> {
    const options: RequestOptions = {};
    await this.#config.applyToHTTPSOptions(options);
    const { ca, cert, key, rejectUnauthorized, servername, headers = {}, auth, agent } = options;
    const proxied = this.#config.getCurrentCluster()?.proxyUrl !== undefined;
    return {
      tls: {
        ...(ca === undefined ? {} : { ca }),
        ...(cert === undefined ? {} : { cert }),
        ...(key === undefined ? {} : { key }),
        ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
        ...(servername === undefined ? {} : { servername }),
      },
      headers: {
        ...(headers as Record<string, string>),
        ...(auth === undefined || auth === null
          ? {}
          : { Authorization: `Basic ${Buffer.from(auth).toString('base64')}` }),
      },
      agent: proxied ? agent : undefined,
    };
  }

  /** Drops cached tokens and reads the kubeconfig again. If it cannot be read, the old configuration stays. */
  renew(): void {
    try {
      this.#config = this.#load();
      // The lookup in progress may use the old file.
      this.#pending = undefined;
    } catch {
      // The file is missing or incomplete. The next rejected token triggers another try.
    }
  }

  /** Stops running plugins, which would keep the process alive. */
  close(): void {
    this.#plugins.abort();
    this.#plugins = new AbortController();
  }

  #load(): KubeConfig {
    return load(this.#choice, () => ({ limitMs: this.#limitMs, end: this.#plugins.signal }));
  }
}
