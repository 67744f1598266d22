/** The requests that a broker serves, by API and version, with their schemas. They include the APIs that only Caudal has. */
import type { AnyApi } from '../../../common/protocol/schema.ts';
import { catalog, type CatalogEntry } from './catalog.ts';

/** With these fields in ApiVersions, a broker also lists its own APIs. */
export const ownClientSoftware = { clientSoftwareName: 'caudal', clientSoftwareVersion: '1' };

export interface ServedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

export interface RequestKind {
  readonly api: AnyApi;
  readonly entry: CatalogEntry;
  readonly version: number;
}

/** The versions of an API are in ascending order. */
export async function servedKinds(served: readonly ServedApi[]): Promise<RequestKind[]> {
  const entries = await catalog(['api', 'own']);
  return served.flatMap(({ apiKey, minVersion, maxVersion }) => {
    const entry = entries.find(({ api, message }) => api?.key === apiKey && message.kind === 'request')!;
    const api = entry.api!;
    return Array.from({ length: maxVersion - minVersion + 1 }, (_, at) => ({
      api,
      entry,
      version: minVersion + at,
    }));
  });
}
