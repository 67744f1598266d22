/** If CAUDAL_MUTANT names a call of the disk, the simulated disk omits it. */
import { SimDisk } from '../world/sim-disk.ts';
import { SimDiskFile } from '../world/sim-disk-file.ts';
import { mutants } from './mutants.ts';

/** Makes calls of a method do nothing when `isOmitted` returns true. */
function omitCalls<T extends object>(
  type: { readonly prototype: T },
  method: keyof T,
  isOmitted: (self: T, path: string) => boolean,
): void {
  const original = Reflect.get(type.prototype, method) as (this: T, path: string) => unknown;
  Reflect.set(type.prototype, method, function (this: T, path: string): unknown {
    // Callers that do not wait ignore the promise.
    return isOmitted(this, path) ? Promise.resolve() : original.call(this, path);
  });
}

const bug = mutants.find(({ name }) => name === process.env['CAUDAL_MUTANT']);
if (bug !== undefined && 'omits' in bug) {
  if (bug.omits === 'sync') omitCalls(SimDiskFile, bug.omits, (file) => bug.path.test(file.path));
  else omitCalls(SimDisk, bug.omits, (_, path) => bug.path.test(path));
}
