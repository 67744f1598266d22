/**
 * A whole Kubernetes cluster on this machine. The control plane, the scheduler and DNS are processes, and nodes are Linux namespaces
 * (network.ts, node.ts). All of them end with this process, even if it is killed. A killed process leaves a temporary folder and empty
 * cgroups, which the next cluster removes.
 */
import { existsSync } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../process.ts';
import { kubernetesBinary, type KubernetesProgram, kubernetesPrograms } from './binaries.ts';
import { removeCgroup, weighCgroup } from './cgroup.ts';
import { ControlPlane } from './control-plane.ts';
import { dns, nodeUser, proxy, scheduler } from './credentials.ts';
import type { Daemon } from './daemon.ts';
import { ClusterNode, pauseImage } from './node.ts';
import { pauseImageArchive } from './pause-image.ts';
import { ClusterNetwork } from './network.ts';
import { kubectl } from './tools.ts';
import { Volumes } from './volumes.ts';

const folderName = 'cluster';
const ownerFile = 'owner';
const readyLimit = '90s';
const busyPodsPerNode = 3;

export interface ClusterOptions {
  /** Number of nodes; 3 by default. */
  readonly nodes?: number;
  /** Zones, assigned to the nodes in turn; `a`, `b`, `c` by default. */
  readonly zones?: readonly string[];
  /** True to log the requests of service accounts in `controlPlane.auditLog`. */
  readonly audit?: boolean;
}

/** Starts a cluster; resolves when all nodes are ready. */
export async function cluster(options: ClusterOptions = {}): Promise<Cluster> {
  await removeLeftovers();
  const folder = await temporaryFolder(folderName);
  await writeFile(join(folder, ownerFile), String(process.pid));
  const made = new Cluster(folder);
  try {
    await made.start(options);
  } catch (error) {
    const logs = await made.logTails();
    await made.stop();
    throw new Error(`the cluster did not start\n${logs}`, { cause: error });
  }
  return made;
}

export class Cluster {
  /** Logs, configurations and the disks of the nodes. */
  readonly folder: string;
  readonly #nodes: ClusterNode[] = [];
  readonly #daemons: Daemon[] = [];
  #site: ClusterNetwork | undefined;
  #controlPlane: ControlPlane | undefined;
  #volumes: Volumes | undefined;

  constructor(folder: string) {
    this.folder = folder;
  }

  get nodes(): readonly ClusterNode[] {
    return this.#nodes;
  }

  get network(): ClusterNetwork {
    if (this.#site === undefined) throw new Error('the cluster has not started');
    return this.#site;
  }

  get controlPlane(): ControlPlane {
    if (this.#controlPlane === undefined) {
      throw new Error('the cluster was not started');
    }
    return this.#controlPlane;
  }

  /** Path of the administrator's kubeconfig. It works on this machine and on the nodes. */
  get kubeconfig(): string {
    return this.controlPlane.kubeconfig;
  }

  /** The volumes of storage class `local`. */
  get volumes(): Volumes {
    if (this.#volumes === undefined) {
      throw new Error('the cluster was not started');
    }
    return this.#volumes;
  }

  async start({ nodes = 3, zones = ['a', 'b', 'c'], audit = false }: ClusterOptions): Promise<void> {
    const binaries = await allBinaries();
    const pause = await pauseImageArchive(pauseImage);
    const site = await ClusterNetwork.create(this.folder);
    this.#site = site;
    await removeCgroup(`caudal-${site.octet}`);
    const names = Array.from({ length: nodes }, (_, index) => `node-${index + 1}`);
    this.#controlPlane = await ControlPlane.start({
      folder: this.folder,
      address: site.address,
      within: site.within,
      users: [scheduler, proxy, dns, ...names.map(nodeUser)],
      nodes: true,
      audit,
    });
    await this.#startScheduler(binaries['kube-scheduler']);
    await this.#startDns(binaries.coredns);
    const { credentials } = this.#controlPlane;
    for (const [index, name] of names.entries()) {
      const node = new ClusterNode({
        number: index + 1,
        zone: zones[index % zones.length] ?? '',
        folder: join(this.folder, name),
        site,
        kubeconfigs: {
          kubelet: await credentials.kubeconfig(nodeUser(name)),
          proxy: await credentials.kubeconfig(proxy),
        },
        binaries,
        images: [pause],
      });
      this.#nodes.push(node);
    }
    this.#volumes = new Volumes(this.#controlPlane.api, this.#nodes, join(this.folder, 'snapshots'));
    await this.#volumes.start();
    await Promise.all(this.#nodes.map((node) => node.powerOn()));
    await weighCgroup(`caudal-${site.octet}`, nodes * busyPodsPerNode);
    await Promise.all(this.#nodes.map((node) => this.ready(node)));
  }

  /** Waits until the API server says that a node is ready. */
  async ready(node: ClusterNode): Promise<void> {
    const wait = ['wait', `node/${node.name}`, `--timeout=${readyLimit}`];
    await kubectl(this.kubeconfig, [...wait, '--for=create'], { timeoutMs: 100_000 });
    await kubectl(this.kubeconfig, [...wait, '--for=condition=Ready'], { timeoutMs: 100_000 });
  }

  /** Loads an image on each node, from an archive of `docker save`. */
  async loadImage(archive: string): Promise<void> {
    // Each import keeps a core busy, and has its own timeout.
    const atOnce = availableParallelism();
    for (let first = 0; first < this.#nodes.length; first += atOnce)
      await Promise.all(this.#nodes.slice(first, first + atOnce).map((node) => node.loadImage(archive)));
  }

  /** Stops everything and removes the folder. */
  async stop(): Promise<void> {
    await this.#volumes?.stop();
    await Promise.all(this.#nodes.map((node) => node.powerOff()));
    for (const daemon of this.#daemons) {
      await daemon.stop('SIGKILL');
    }
    await this.#controlPlane?.stop();
    if (this.#site !== undefined) {
      await this.#site.remove();
      await removeCgroup(`caudal-${this.#site.octet}`);
    }
    await removeFolder(this.folder);
  }

  /** The last log lines of each node, for error messages. */
  async logTails(): Promise<string> {
    const nodes = this.#nodes.map(async (node) => `=== ${node.name}\n${await node.logTails()}`);
    return (await Promise.all(nodes)).join('\n');
  }

  async #startScheduler(binary: string): Promise<void> {
    const kubeconfig = await this.controlPlane.credentials.kubeconfig(scheduler);
    const files = ['kubeconfig', 'authentication-kubeconfig', 'authorization-kubeconfig'];
    const flags = [...files.map((flag) => `--${flag}=${kubeconfig}`), '--leader-elect=false'];
    this.#startDaemon('kube-scheduler', [binary, ...flags, '--bind-address=127.0.0.1']);
  }

  async #startDns(binary: string): Promise<void> {
    const { credentials, url } = this.controlPlane;
    const file = join(this.folder, 'Corefile');
    await writeFile(file, corefile(this.#site?.address ?? '', url, await credentials.kubeconfig(dns)));
    this.#startDaemon('coredns', [binary, '-conf', file]);
  }

  #startDaemon(name: string, command: readonly string[]): void {
    const daemon = this.controlPlane.daemon(name, command);
    daemon.start();
    this.#daemons.push(daemon);
  }
}

function corefile(address: string, url: string, kubeconfig: string): string {
  return `.:53 {
  bind ${address}
  errors
  kubernetes cluster.local in-addr.arpa {
    endpoint ${url}
    kubeconfig ${kubeconfig}
    pods insecure
    ttl 5
  }
  cache 5
  loadbalance
}
`;
}

async function allBinaries(): Promise<Record<KubernetesProgram, string>> {
  const binaries: Partial<Record<KubernetesProgram, string>> = {};
  for (const name of kubernetesPrograms) {
    binaries[name] = await kubernetesBinary(name);
  }
  return binaries as Record<KubernetesProgram, string>;
}

/** Removes the folders of clusters whose process was killed. Everything else of such a cluster ended with its process. */
async function removeLeftovers(): Promise<void> {
  const folders = (await readdir(tmpdir())).filter((name) => name.startsWith(`caudal-${folderName}-`));
  for (const name of folders) {
    const folder = join(tmpdir(), name);
    const owner = await readFile(join(folder, ownerFile), 'utf8').catch(() => '');
    if (owner !== '' && !existsSync(`/proc/${owner}`)) {
      await removeFolder(folder);
    }
  }
}
