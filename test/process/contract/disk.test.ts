// Runs the contract tests of the disk port with the real disk, the simulated disk, and the real disk with metrics.

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Prng } from '../../../common/base/prng.ts';
import { MetricRegistry } from '../../../common/base/metrics.ts';
import { MeasuredDisk } from '../../../broker/observe/measured-disk.ts';
import { systemClock } from '../../../common/os/clock.ts';
import { nodeDisk } from '../../../broker/os/disk.ts';
import { SimDisk } from '../../sim/world/sim-disk.ts';
import { diskContract, type DiskUnderTest } from './disk.contract.ts';

diskContract('os/disk', (): DiskUnderTest => {
  const root = mkdtempSync(join(tmpdir(), 'caudal-disk-'));
  return { disk: nodeDisk, root, dispose: () => rmSync(root, { recursive: true, force: true }) };
});

diskContract('sim-disk', (): DiskUnderTest => {
  const disk = new SimDisk({ prng: new Prng(1), wallMs: () => 1000 });
  disk.makeDirectory('/data');
  return { disk, root: '/data', dispose: () => undefined };
});

diskContract('observe/measured-disk', (): DiskUnderTest => {
  const root = mkdtempSync(join(tmpdir(), 'caudal-disk-'));
  const disk = new MeasuredDisk(nodeDisk, systemClock, new MetricRegistry(100));
  return { disk, root, dispose: () => rmSync(root, { recursive: true, force: true }) };
});
