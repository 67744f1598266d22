// The service account of a pod: three files that the kubelet mounts, and the address of the API server in the environment.

import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import type { AccessSource } from './kube-access.ts';

const mountedFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Outside a pod: `default`. */
export function namespaceOfPod(folder: string = mountedFolder): string {
  try {
    return readFileSync(join(folder, 'namespace'), 'utf8').trim();
  } catch {
    return 'default';
  }
}

/** Returns undefined outside a pod, or without a mounted token. */
export function serviceAccount(
  env: NodeJS.ProcessEnv,
  folder: string = mountedFolder,
): AccessSource | undefined {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = env;
  if (host === undefined || port === undefined || !existsSync(join(folder, 'token'))) return undefined;
  return {
    server: `https://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    allowsPlaintext: false,
    namespace: namespaceOfPod(folder),
    // The kubelet replaces both files while the pod runs.
    async credentials() {
      const [ca, token] = await Promise.all([
        readFile(join(folder, 'ca.crt')),
        readFile(join(folder, 'token'), 'utf8'),
      ]);
      return { tls: { ca }, headers: { Authorization: `Bearer ${token.trim()}` }, agent: undefined };
    },
  };
}
