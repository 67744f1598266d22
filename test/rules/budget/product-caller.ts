/** Finds the code of the broker that caused a cost. */
import { getCallSites } from 'node:util';

const root = new URL('../../../', import.meta.url).href;
const here = new URL('./', import.meta.url).href;
/** Enough for the frames of this folder and of node:test. */
const framesMax = 12;

/**
 * Returns the nearest caller outside this folder and Node, as `path:line`. Returns undefined if that is not the broker but, for
 * example, the simulated disk.
 */
export function productCaller(): string | undefined {
  const caller = getCallSites(framesMax).find(
    ({ scriptName }) => !scriptName.startsWith('node:') && !scriptName.startsWith(here),
  );
  const path = caller && productPath(caller.scriptName);
  return path && `${path}:${caller?.lineNumber}`;
}

/** Returns the path of a script in the repository, or undefined if it is not code of the broker. */
export function productPath(url: string): string | undefined {
  const path = url.replace(root, '');
  return /^(?:broker|common)\//.test(path) ? path : undefined;
}
