/** Counts the calls of a simulated disk, and the bytes that they read and write. */
import type { Disk, DiskFile } from '../../../common/port/disk.ts';
import { SimDiskFile } from '../../sim/world/sim-disk-file.ts';

export type Count = (name: string, amount: number) => void;

/** Returns `target` with a count of its calls. Files that it opens are counted too. */
export function countedDisk<T extends Disk | DiskFile>(target: T, count: Count): T {
  const withCount = (result: unknown): unknown =>
    result instanceof SimDiskFile ? countedDisk(result, count) : result;
  return new Proxy(target, {
    get(_, name) {
      const method: unknown = Reflect.get(target, name, target);
      if (typeof method !== 'function') return method;
      // It makes no system call while the device is quick.
      if (name === 'untilWritable') return method.bind(target) as unknown;
      return (...args: unknown[]): unknown => {
        const result: unknown = Reflect.apply(method, target, args);
        const isAsynchronous = result instanceof Promise;
        count(isAsynchronous ? 'asynchronous disk calls' : 'synchronous disk calls', 1);
        for (const bytes of [args[0]].flat())
          if (ArrayBuffer.isView(bytes))
            count(String(name).startsWith('read') ? 'bytes read' : 'bytes written', bytes.byteLength);
        return isAsynchronous ? result.then(withCount) : withCount(result);
      };
    },
  });
}
