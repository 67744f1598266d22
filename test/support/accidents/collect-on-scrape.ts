/** A broker preloads this file. Its metric of external memory then follows a full collection, so it has only live buffers. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const { memoryUsage } = process;

function liveExternalBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // Another thread frees the buffers after a collection. The second one waits for it.
  collect();
  collect();
  return memoryUsage().external;
}

process.memoryUsage = Object.assign(
  () => Object.defineProperty(memoryUsage(), 'external', { get: liveExternalBytes }),
  { rss: () => memoryUsage.rss() },
);
