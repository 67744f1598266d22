/**
 * Reads a kubeconfig with the Kubernetes library: certificates, tokens, OIDC and proxies. Exec plugins are the exception, because the
 * library would run them without limits.
 */
import { readFileSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { delimiter, dirname } from 'node:path';
import { KubeConfig, type User } from '@kubernetes/client-node';
import { decodeText } from '../../common/base/text/text-decoding.ts';
import { ExecPlugin, type PluginBounds, type PluginCommand } from './exec-plugin.ts';
import { type AccessSource, type Credentials, KubeAccess, KubeConfigError } from './kube-access.ts';
import { namespaceOfPod } from './service-account.ts';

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

/** The library reads only UTF-8. But `kubectl config view > FILE` writes UTF-16 in PowerShell, and kubectl reads that. */
class TextKubeConfig extends KubeConfig {
  override loadFromFile(file: string): void {
    this.loadFromString(decodeText(readFileSync(file)));
    this.makePathsAbsolute(dirname(file));
  }
}

/** Loads the kubeconfig. Throws KubeConfigError. */
function load({ file, context }: KubeConfigChoice): KubeConfig {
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
  if (context !== undefined) config.setCurrentContext(context);
  if (config.getCurrentCluster() === null)
    throw new KubeConfigError(`the kubeconfig has no cluster for context ${config.getCurrentContext()}`);
  return config;
}

/** The library prefers its own authenticators to added ones. So the plugin is removed from the user. */
function limitPlugin(config: KubeConfig, bounds: () => PluginBounds): void {
  const user = config.getCurrentUser();
  const provider = user?.authProvider as { readonly config?: { readonly exec?: unknown } } | null | undefined;
  const command = (user?.exec ?? provider?.config?.exec) as PluginCommand | null | undefined;
  if (user === null || command === undefined || command === null) return;
  const without: User = { ...user, exec: undefined, authProvider: undefined };
  config.loadFromOptions({
    clusters: config.getClusters(),
    contexts: config.getContexts(),
    users: [without],
    currentContext: config.getCurrentContext(),
  });
  const plugin = new ExecPlugin(command);
  config.addAuthenticator({
    isAuthProvider: () => true,
    async applyAuthentication(_, options) {
      const { token, clientCertificateData: cert, clientKeyData: key } = await plugin.credential(bounds());
      if (cert !== undefined) options.cert = cert;
      if (key !== undefined) options.key = key;
      if (token !== undefined) Object.assign((options.headers ??= {}), { Authorization: `Bearer ${token}` });
    },
  });
}

async function credentialsOf(config: KubeConfig): Promise<Credentials> {
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  const { ca, cert, key, rejectUnauthorized, servername, headers = {}, auth, agent } = options;
  const proxied = config.getCurrentCluster()?.proxyUrl !== undefined;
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

function sourceOf(choice: KubeConfigChoice, bounds: () => PluginBounds): AccessSource {
  const config = load(choice);
  limitPlugin(config, bounds);
  const { server, skipTLSVerify } = config.getCurrentCluster()!;
  const named = config.getContextObject(config.getCurrentContext())?.namespace;
  return {
    server,
    allowsPlaintext: skipTLSVerify,
    namespace: typeof named === 'string' && named !== '' ? named.trim() : namespaceOfPod(),
    credentials: () => credentialsOf(config),
  };
}

/** Throws KubeConfigError. */
export const accessByKubeConfig = ({ credentialsLimitMs, ...choice }: KubeAccessOptions): KubeAccess =>
  new KubeAccess((bounds) => sourceOf(choice, bounds), credentialsLimitMs);
