/** Lists the contexts and subjects of any registry. Registries differ in their defaults, and some cut a long list without an error. */
import { processInParallel } from '../../common/flow/parallel-work.ts';
import { type RegistryClient, RegistryError } from '../../common/schemas/registry-client.ts';

/** The operations that a copy and a comparison may use on a source. None of them changes it. */
export type RegistryReader = Pick<
  RegistryClient,
  'url' | 'contexts' | 'subjects' | 'schemas' | 'versions' | 'version' | 'schemaById' | 'config' | 'mode'
>;

const pageSize = 1000;
/** The most requests that are in flight to one registry. */
const requestsMax = 8;

/** After a failure, it starts no further work. Otherwise a failed command would still read a whole registry. */
export const inParallel = <T>(items: Iterable<T>, work: (item: T) => Promise<void>): Promise<void> =>
  processInParallel(items, requestsMax, work);

/** Resolves to undefined for a missing thing, and also if the registry lacks the operation. */
export async function ifOffered<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof RegistryError && [404, 405, 501].includes(error.status)) return undefined;
    throw error;
  }
}

/** Returns prefixes such as `:.eu:`, without the default context. */
export async function contextsOf(reader: RegistryReader): Promise<string[]> {
  const names = ((await ifOffered(reader.contexts())) ?? []).map((name) => name.replaceAll(/^:?\.?|:$/g, ''));
  return names.filter((name) => name !== '').map((name) => `:.${name}:`);
}

/** Returns the subjects of the default context and of `contexts`, in the order of their names. */
export async function subjectsOf(
  reader: RegistryReader,
  contexts: readonly string[],
  deleted: boolean,
): Promise<string[]> {
  const all = new Set<string>();
  for (const subjectPrefix of [undefined, ...contexts]) {
    const listed = new Set<string>();
    let before: number;
    // A registry without pages gives its whole list each time, so the end is a page that adds nothing.
    do {
      before = listed.size;
      for (const subject of await reader.subjects({
        subjectPrefix,
        deleted,
        offset: before,
        limit: pageSize,
      })) {
        listed.add(subject);
        all.add(subject);
      }
    } while (listed.size > before);
  }
  return [...all].sort();
}
