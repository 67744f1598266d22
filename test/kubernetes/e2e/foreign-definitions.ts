/**
 * CustomResourceDefinitions of other projects, from their Go modules, because the tests only reach package registries. The versions and
 * the checksums are pinned.
 */
import { readFile } from 'node:fs/promises';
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

/** Returns the path of a definition of TLSRoute that has only the version v1alpha2. */
export const earlyTlsRouteDefinition = async (): Promise<string> =>
  join(await httpRouteDefinition(), '../../experimental/gateway.networking.k8s.io_tlsroutes.yaml');

/** Returns the folder with the standard definitions of the Gateway API. */
export const gatewayDefinitions = (): Promise<string> =>
  fileOfModule(
    'sigs.k8s.io/gateway-api@v1.5.1',
    'h1:RqVRIlkhLhUO8wOHKTLnTJA6o/1un4po4/6M1nRzdd0=',
    'config/crd/standard',
  );

/** This module of OpenShift has no definition of Route. One is derived from its Go types, so it checks only names and types of fields. */
export async function openShiftRouteDefinition(): Promise<object> {
  const file = await fileOfModule(
    'github.com/openshift/api@v3.9.0+incompatible',
    'h1:fJ/KsefYuZAjmrr3+5U9yZIZbTOpVkDDLDLFresAeYs=',
    'route/v1/types.go',
  );
  const source = await readFile(file, 'utf8');
  const schemaOf = (type: string): object => {
    if (type.startsWith('[]')) return { type: 'array', items: schemaOf(type.slice(2)) };
    if (type === 'intstr.IntOrString') return { 'x-kubernetes-int-or-string': true };
    const body = new RegExp(`^type ${type} struct \\{([^]*?)^\\}`, 'm').exec(source)?.[1];
    if (body === undefined) return { type: type === 'int32' ? 'integer' : 'string' };
    const fields = [...body.matchAll(/^\t\w+ +\*?(\S+) +`json:"(\w+)/gm)];
    return {
      type: 'object',
      properties: Object.fromEntries(fields.map(([, inner, name]) => [name!, schemaOf(inner!)])),
    };
  };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'routes.route.openshift.io' },
    spec: {
      group: 'route.openshift.io',
      scope: 'Namespaced',
      names: { kind: 'Route', plural: 'routes' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schemaOf('Route') } }],
    },
  };
}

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
