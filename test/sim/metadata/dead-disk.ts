/**
 * A simulated disk whose synchronous calls fail with an ordinary I/O error after a power cut. The simulated program may still run
 * for a moment. It can handle this error, while a PowerCutError would end the process of the test.
 */

import { DiskError, type Disk, type DiskFile } from '../../../common/port/disk.ts';
import { PowerCutError } from '../world/sim-disk.ts';

export const withPowerCutAsIoError = (disk: Disk): Disk => soften(disk);

function soften<Target extends Disk | DiskFile>(target: Target): Target {
  return new Proxy(target, {
    get(object, property): unknown {
      const member: unknown = Reflect.get(object, property, object);
      if (typeof member !== 'function') return member;
      return (...args: unknown[]): unknown => {
        try {
          const result: unknown = Reflect.apply(member, object, args);
          return property === 'open' ? soften(result as DiskFile) : result;
        } catch (error) {
          if (!(error instanceof PowerCutError)) throw error;
          throw new DiskError('io', '', 'the power is cut');
        }
      };
    },
  });
}
