// Runs the contract tests of the port of a bucket with the simulated bucket. test/clients/contract runs them with real servers.

import { Prng } from '../../../common/base/prng.ts';
import { systemTimers } from '../../../common/os/timers.ts';
import { SimBucket } from '../../sim/world/sim-bucket.ts';
import { objectStoreContract } from '../../support/object-store.contract.ts';

for (const checksChecksums of [true, false])
  objectStoreContract(`simulation, ${checksChecksums ? 'with' : 'without'} checksums`, {
    checksChecksums,
    async open(problem) {
      const bucket = new SimBucket(systemTimers, new Prng(1));
      bucket.latencyMs = 0;
      bucket.ignoresChecksums = !checksChecksums;
      bucket.refusal = problem;
      return bucket.open(systemTimers);
    },
  });
