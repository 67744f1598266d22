/**
 * The cluster for the end-to-end tests. By default, it runs on this machine (test/support/kubernetes), with the image of this checkout.
 * CAUDAL_E2E_KUBECONFIG selects another cluster, whose nodes must have or be able to pull the image in CAUDAL_E2E_IMAGE. On another
 * cluster, no test breaks nodes or the API server, and there is no second image for upgrades.
 */
import { type Cluster, cluster, type ClusterOptions } from '../../support/kubernetes/cluster.ts';
import { skipWithoutCluster } from '../../support/kubernetes/packages.ts';
import { imageArchive, imageName } from './image.ts';

export interface Platform {
  readonly kubeconfig: string;
  /** The image under test: REPOSITORY:TAG. */
  readonly image: string;
  /** The cluster, if it runs on this machine. */
  readonly cluster: Cluster | undefined;
  /** Stops everything that was started for the tests. */
  stop(): Promise<void>;
}

/** The image of examples/kubernetes that the nodes of another cluster have; empty where they have none. */
export const givenExampleImage: string = process.env['CAUDAL_E2E_EXAMPLE_IMAGE'] ?? '';

const otherKubeconfig = process.env['CAUDAL_E2E_KUBECONFIG'] ?? '';

/** The reason to skip all end-to-end tests, or false. */
export async function skipWithoutPlatform(): Promise<string | false> {
  return otherKubeconfig === '' ? skipWithoutCluster() : false;
}

const noFaultsElsewhere = 'tests only break a cluster on this machine';

/** The reason to skip tests that need a cluster on this machine, for example to cut power, or false. */
export async function skipOnOtherClusters(reason: string = noFaultsElsewhere): Promise<string | false> {
  return otherKubeconfig === '' ? skipWithoutCluster() : reason;
}

/** The reason to skip tests that run the image of examples/kubernetes, or false. */
export async function skipWithoutExampleImage(): Promise<string | false> {
  if (otherKubeconfig === '') {
    return skipWithoutCluster();
  }
  return givenExampleImage === ''
    ? 'CAUDAL_E2E_EXAMPLE_IMAGE must name the image of the examples on that cluster'
    : false;
}

/** Starts a cluster on this machine, or uses the other one. `options` only apply to a cluster on this machine. */
export async function platform(options: ClusterOptions = {}): Promise<Platform> {
  if (otherKubeconfig !== '') {
    const image = process.env['CAUDAL_E2E_IMAGE'] ?? '';
    if (!/:[^/]+$/.test(image)) {
      throw new Error('IMAGE=REPOSITORY:TAG must name the image to test on that cluster');
    }
    return { kubeconfig: otherKubeconfig, image, cluster: undefined, stop: async () => undefined };
  }
  const archive = await imageArchive();
  const made = await cluster(options);
  try {
    await made.loadImage(archive);
  } catch (error) {
    await made.stop();
    throw error;
  }
  return { kubeconfig: made.kubeconfig, image: imageName, cluster: made, stop: () => made.stop() };
}
