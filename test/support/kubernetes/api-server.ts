/**
 * A Kubernetes API server for the tests of controllers: etcd, kube-apiserver and kube-controller-manager in a temporary
 * folder, on free ports of 127.0.0.1. It validates, defaults, authorizes and collects garbage as any cluster does; there
 * are no nodes, so no pod ever runs. Several can run beside each other.
 */
import { temporaryFolder, removeFolder } from '../process.ts';
import { ControlPlane, type ControlPlaneOptions } from './control-plane.ts';

export interface ApiServer {
  readonly url: string;
  /** Path of the administrator's kubeconfig. */
  readonly kubeconfig: string;
  /** Path of the authority's certificate. */
  readonly authority: string;
  /** Folder with the logs of all processes. */
  readonly logs: string;
  /** File with the requests of service accounts, for `readAuditLog`. Only written with the option `audit`. */
  readonly auditLog: string;
  /** Kills kube-apiserver, like a crash. The state in etcd is kept. */
  interrupt(): Promise<void>;
  /** Starts it again at the same address; resolves when it is ready. */
  resume(): Promise<void>;
  /** Stops everything and removes the folder. */
  stop(): Promise<void>;
}

export type ApiServerOptions = Pick<ControlPlaneOptions, 'audit' | 'admissionPlugins'>;

/** Starts an API server; resolves when it is ready. Programs that are not in the cache are built first. */
export async function apiServer(options: ApiServerOptions = {}): Promise<ApiServer> {
  const folder = await temporaryFolder('kubernetes');
  try {
    const controlPlane = await ControlPlane.start({ ...options, folder, address: '127.0.0.1' });
    return {
      url: controlPlane.url,
      kubeconfig: controlPlane.kubeconfig,
      authority: controlPlane.credentials.certificate,
      logs: controlPlane.logs,
      auditLog: controlPlane.auditLog,
      interrupt: () => controlPlane.stopApiServer(),
      resume: () => controlPlane.startApiServer(),
      stop: async () => {
        await controlPlane.stop();
        await removeFolder(folder);
      },
    };
  } catch (error) {
    await removeFolder(folder);
    throw error;
  }
}
