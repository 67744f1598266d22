/**
 * Address and credentials of the API server, from a kubeconfig or from the service account of the pod. Each request asks the source
 * again, so a token that changed on disk is used. After a rejected token the whole source is read again.
 *
 * Invariants:
 * - A request for credentials ends within a time limit, with credentials or an error.
 * - Simultaneous requests share one lookup, so a plugin is not started for each of them.
 */
import type { RequestOptions } from 'node:https';
import type { PluginBounds } from './exec-plugin.ts';

/** The kubeconfig cannot be read, or has no usable server. */
export class KubeConfigError extends Error {
  override readonly name = 'KubeConfigError';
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

/** A kubeconfig or a service account. */
export interface AccessSource {
  readonly server: string;
  readonly allowsPlaintext: boolean;
  readonly namespace: string;
  credentials(): Promise<Credentials>;
}

/** Throws KubeConfigError. `bounds` returns the limits for the next run of an exec plugin. */
type SourceLoader = (bounds: () => PluginBounds) => AccessSource;

export class KubeAccess {
  readonly server: URL;
  readonly #load: () => AccessSource;
  readonly #limitMs: number;
  #source: AccessSource;
  /** The lookup in progress, which simultaneous requests share. */
  #pending: Promise<Credentials> | undefined;
  #plugins = new AbortController();

  /** `limitMs` is the time to get credentials, from an exec plugin or over the network. Throws KubeConfigError. */
  constructor(load: SourceLoader, limitMs: number = credentialsLimitMsDefault) {
    this.#load = () => load(() => ({ limitMs, end: this.#plugins.signal }));
    this.#limitMs = limitMs;
    this.#source = this.#load();
    const { server, allowsPlaintext } = this.#source;
    if (!URL.canParse(server))
      throw new KubeConfigError(`the address of the API server is not a valid URL: ${server}`);
    this.server = new URL(server);
    if (this.server.protocol === 'http:' && !allowsPlaintext)
      throw new KubeConfigError(
        `${server} does not use TLS. To allow this, set insecure-skip-tls-verify: true in the kubeconfig`,
      );
  }

  /** The namespace of the context, or else that of the pod. */
  get namespace(): string {
    return this.#source.namespace;
  }

  /** Returns the credentials for a request. Rejects with the reason after a failure or the time limit. */
  credentials(): Promise<Credentials> {
    if (this.#pending !== undefined) return this.#pending;
    const pending = this.#within(this.#source.credentials()).finally(() => {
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

  /** Drops cached tokens and reads the kubeconfig again. If it cannot be read, the old configuration stays. */
  renew(): void {
    try {
      this.#source = this.#load();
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
}
