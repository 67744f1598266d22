// Chooses between a kubeconfig and the service account. A pod without a kubeconfig never loads the Kubernetes library, which is large.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { KubeAccess } from './kube-access.ts';
import type { KubeConfigChoice } from './kube-config.ts';
import { serviceAccount } from './service-account.ts';

function hasKubeConfig(
  { file, context }: KubeConfigChoice,
  { KUBECONFIG, HOME }: NodeJS.ProcessEnv,
): boolean {
  if (file !== undefined || context !== undefined || (KUBECONFIG ?? '') !== '') return true;
  return HOME !== undefined && existsSync(join(HOME, '.kube', 'config'));
}

/** Rejects with KubeConfigError. */
export async function chooseAccess(choice: KubeConfigChoice): Promise<KubeAccess> {
  const account = hasKubeConfig(choice, process.env) ? undefined : serviceAccount(process.env);
  if (account !== undefined) return new KubeAccess(() => account);
  const { accessByKubeConfig } = await import('./kube-config.ts');
  return accessByKubeConfig(choice);
}
