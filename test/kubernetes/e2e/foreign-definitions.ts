/**
 * CustomResourceDefinitions of other projects, from their Go modules, because the tests only reach package registries. The versions and
 * the checksums are pinned.
 */
import { join } from 'node:path';
import { temporaryFolder, mustRun, removeFolder } from '../../support/process.ts';

const downloadLimitMs = 120_000;

export const scaledObjects = 'scaledobjects.keda.sh';

/** Returns the path of KEDA's definition of ScaledObject. */
export const scaledObjectDefinition = (): Promise<string> =>
  fileOfModule(
    'github.com/kedacore/keda/v2@v2.17.2',
    'h1:xlrcK5TKABJF9PebK79sgL07s/csGjL3H4m72OkZXxk=',
    'config/crd/bases/keda.sh_scaledobjects.yaml',
  );

/** Returns the path of the definition of VolumeSnapshot. */
export const volumeSnapshotDefinition = (): Promise<string> =>
  fileOfModule(
    'github.com/kubernetes-csi/external-snapshotter/client/v8@v8.2.0',
    'h1:Q3jQ1NkFqv5o+F8dMmHd8SfEmlcwNeo1immFApntEwE=',
    'config/crd/snapshot.storage.k8s.io_volumesnapshots.yaml',
  );

/** Returns the path of cert-manager's definition of Certificate. */
export const certificateDefinition = (): Promise<string> =>
  fileOfModule(
    'github.com/cert-manager/cert-manager@v1.19.1',
    'h1:Txh8L/nLWTDcb7ZnXuXbTe15BxQnLbLirXmbNk0fGgY=',
    'deploy/crds/cert-manager.io_certificates.yaml',
  );

/** Returns the path of the Gateway API's definition of HTTPRoute. */
export const httpRouteDefinition = (): Promise<string> =>
  fileOfModule(
    'sigs.k8s.io/gateway-api@v1.3.0',
    'h1:q6okN+/UKDATola4JY7zXzx40WO4VISk7i9DIfOvr9M=',
    'config/crd/standard/gateway.networking.k8s.io_httproutes.yaml',
  );

async function fileOfModule(module: string, sum: string, file: string): Promise<string> {
  const workFolder = await temporaryFolder('module');
  try {
    const options = { cwd: workFolder, timeoutMs: downloadLimitMs };
    const { stdout } = await mustRun('go', ['mod', 'download', '-json', module], options);
    const { Dir, Sum } = JSON.parse(stdout.toString()) as { readonly Dir: string; readonly Sum: string };
    if (Sum !== sum) {
      throw new Error(`${module} has the sum ${Sum} instead of ${sum}`);
    }
    return join(Dir, file);
  } finally {
    await removeFolder(workFolder);
  }
}
