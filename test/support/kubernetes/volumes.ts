/**
 * The storage provisioner of a test cluster, for the default class `local` and for classes that tests create with the same
 * provisioner.
 * - A claim gets a folder on the disk of the node that its first pod is scheduled to.
 * - A claim can grow. Sizes are only numbers, not limits.
 * - A volume is removed after its claim is deleted.
 * - A node whose disk is wiped has lost its volumes.
 * - A claim can start with the content of a snapshot, on any node.
 */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { mustRun, removeFolder } from '../process.ts';
import type { ApiClient } from './api-client.ts';
import type { ClusterNode } from './node.ts';

export const storageClass = 'local';
/** For storage classes that a test creates. */
export const provisioner = 'caudal.test/local';
/** Kubernetes sets this annotation on a claim to name its provisioner. */
const provisionerAnnotation = 'volume.kubernetes.io/storage-provisioner';
const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node';
const pollMs = 500;
/** Folder of the volumes: the path on the node, and the path in the node's folder on this machine. */
const pathOnNode = '/var/lib/volumes';
const pathInNodeFolder = 'disk/lib/volumes';

interface Claim {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly accessModes: readonly string[];
    readonly storageClassName?: string;
    readonly volumeName?: string;
    readonly dataSource?: { readonly name: string };
    readonly resources: { readonly requests: { readonly storage: string } };
  };
}

interface Volume {
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: {
    readonly capacity: { readonly storage: string };
    readonly persistentVolumeReclaimPolicy: string;
    readonly nodeAffinity: NodeAffinity;
  };
  readonly status: { readonly phase: string };
}

interface NodeAffinity {
  readonly required: {
    readonly nodeSelectorTerms: readonly {
      readonly matchExpressions: readonly {
        readonly key: string;
        readonly operator: string;
        readonly values: readonly string[];
      }[];
    }[];
  };
}

/** Identifies a claim. */
export interface ClaimKey {
  readonly namespace: string;
  readonly name: string;
}

export class Volumes {
  readonly #api: ApiClient;
  readonly #nodes: readonly ClusterNode[];
  readonly #snapshots: string;
  readonly #stopping = new AbortController();
  #done: Promise<void> = Promise.resolve();

  /** `snapshots` is the folder for snapshots. */
  constructor(api: ApiClient, nodes: readonly ClusterNode[], snapshots: string) {
    this.#snapshots = snapshots;
    this.#api = api;
    this.#nodes = nodes;
  }

  async start(): Promise<void> {
    await this.#api.create('/apis/storage.k8s.io/v1/storageclasses', {
      metadata: {
        name: storageClass,
        annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' },
      },
      provisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    });
    this.#done = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#done;
  }

  /** Copies the volume of a claim to the snapshot `to`. Pause the containers that write to it (`ClusterNode.whilePaused`). */
  async snapshot({ namespace, name }: ClaimKey, to: string): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;
    const claim = await this.#api.get<Claim>(path);
    const from = claim.spec.volumeName ?? '';
    const { spec } = await this.#api.get<Volume>(`/api/v1/persistentvolumes/${from}`);
    const node = this.#nodes.find((each) => each.name === nodeOf(spec.nodeAffinity));
    if (node === undefined) {
      throw new Error(`${from} is on no node`);
    }
    await copyFolder(join(node.folder, pathInNodeFolder, from), join(this.#snapshots, to));
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      // If the API server does not respond or rejects a write, the next pass tries again.
      await this.#pass().catch(() => undefined);
      await sleep(pollMs, undefined, { signal }).catch(() => undefined);
    }
  }

  async #pass(): Promise<void> {
    const claims = await this.#api.get<{ items: Claim[] }>('/api/v1/persistentvolumeclaims');
    const volumes = await this.#api.get<{ items: Volume[] }>('/api/v1/persistentvolumes');
    const byName = new Map(volumes.items.map((volume) => [volume.metadata.name, volume]));
    for (const claim of claims.items.filter(usesOurProvisioner)) {
      const volume = byName.get(nameOf(claim));
      const node = this.#nodes.find(
        ({ name }) => name === claim.metadata.annotations?.[selectedNodeAnnotation],
      );
      if (volume !== undefined) {
        await this.#grow(claim, volume);
      } else if (node !== undefined && claim.spec.volumeName === undefined) {
        await this.#provide(claim, node);
      }
    }
    for (const volume of volumes.items.filter(isReleased)) {
      await this.#remove(volume);
    }
  }

  async #provide(claim: Claim, node: ClusterNode): Promise<void> {
    const name = nameOf(claim);
    const folder = join(node.folder, pathInNodeFolder, name);
    const snapshot = claim.spec.dataSource?.name;
    if (snapshot === undefined) await mkdir(folder, { recursive: true });
    else await copyFolder(join(this.#snapshots, snapshot), folder);
    await this.#create(name, node, claim);
  }

  async #create(name: string, node: ClusterNode, { metadata, spec }: Claim): Promise<void> {
    await this.#api.create('/api/v1/persistentvolumes', {
      metadata: { name, annotations: { 'pv.kubernetes.io/provisioned-by': provisioner } },
      spec: {
        capacity: { storage: spec.resources.requests.storage },
        accessModes: spec.accessModes,
        persistentVolumeReclaimPolicy: 'Delete',
        storageClassName: spec.storageClassName,
        claimRef: {
          apiVersion: 'v1',
          kind: 'PersistentVolumeClaim',
          name: metadata.name,
          namespace: metadata.namespace,
          uid: metadata.uid,
        },
        local: { path: `${pathOnNode}/${name}` },
        nodeAffinity: onlyOn(node.name),
      },
    });
  }

  async #grow({ metadata, spec }: Claim, volume: Volume): Promise<void> {
    const { storage } = spec.resources.requests;
    if (volume.spec.capacity.storage === storage || volume.status.phase !== 'Bound') {
      return;
    }
    const capacity = { storage };
    await this.#api.patch(`/api/v1/persistentvolumes/${volume.metadata.name}`, { spec: { capacity } });
    const claim = `/api/v1/namespaces/${metadata.namespace}/persistentvolumeclaims/${metadata.name}`;
    await this.#api.patch(`${claim}/status`, { status: { capacity } });
  }

  async #remove({ metadata, spec }: Volume): Promise<void> {
    const node = this.#nodes.find(({ name }) => name === nodeOf(spec.nodeAffinity));
    if (node !== undefined) {
      await removeFolder(join(node.folder, pathInNodeFolder, metadata.name));
    }
    await this.#api.delete(`/api/v1/persistentvolumes/${metadata.name}`);
  }
}

async function copyFolder(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  await mustRun('cp', ['--archive', '--reflink=auto', '--no-target-directory', from, to]);
}

const nameOf = ({ metadata }: Claim): string => `pvc-${metadata.uid}`;

const usesOurProvisioner = ({ metadata }: Claim): boolean =>
  metadata.annotations?.[provisionerAnnotation] === provisioner;

function isReleased({ metadata, spec, status }: Volume): boolean {
  const ours = metadata.annotations?.['pv.kubernetes.io/provisioned-by'] === provisioner;
  return ours && status.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete';
}

const nodeOf = ({ required }: NodeAffinity): string | undefined =>
  required.nodeSelectorTerms[0]?.matchExpressions[0]?.values[0];

function onlyOn(node: string): NodeAffinity {
  const expression = { key: 'kubernetes.io/hostname', operator: 'In', values: [node] };
  return { required: { nodeSelectorTerms: [{ matchExpressions: [expression] }] } };
}
