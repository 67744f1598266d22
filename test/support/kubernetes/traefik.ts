/** Traefik as a Gateway on loopback. It reads the resources of one namespace, and contacts only the API server and the pods. */
import { join } from 'node:path';
import { condaProgram } from '../programs/conda-package.ts';
import { Daemon } from './daemon.ts';

const installTraefik = (): Promise<string> => condaProgram('traefik', '3.7.1', 'traefik');

export interface TraefikOptions {
  readonly kubeconfig: string;
  readonly namespace: string;
  readonly port: number;
  readonly folder: string;
}

export async function startTraefik({ kubeconfig, namespace, port, folder }: TraefikOptions): Promise<Daemon> {
  const command = [
    // In a pod, the variables of its cluster would override the kubeconfig.
    'env',
    '-i',
    `KUBECONFIG=${kubeconfig}`,
    await installTraefik(),
    '--global.checknewversion=false',
    '--global.sendanonymoususage=false',
    `--entrypoints.tls.address=127.0.0.1:${port}`,
    `--providers.kubernetesgateway.namespaces=${namespace}`,
  ];
  const traefik = new Daemon({ name: 'traefik', command, log: join(folder, 'traefik.log') });
  traefik.start();
  return traefik;
}

if (import.meta.main) await installTraefik();
