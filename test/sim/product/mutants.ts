/** The bugs that are planted in the whole product, by feature. */
import type { PlantedBug } from '../../support/mutation/planted-bug.ts';
import { bucketBugs } from './bucket-bugs.ts';
import { excuseBugs } from './excuse-bugs.ts';
import { gapBugs } from './gap-bugs.ts';
import { lastCopyBugs } from './last-copy-bugs.ts';
import { mirrorBugs } from './mirror-bugs.ts';
import { oldClientBugs } from './old-client-bugs.ts';
import { queueBugs } from './queue-bugs.ts';
import { cutBugs } from './cut-bugs.ts';
import { recoveryBugs } from './recovery-bugs.ts';
import { registryBugs } from './registry-bugs.ts';

export const mutants: readonly PlantedBug[] = [
  ...bucketBugs,
  ...queueBugs,
  ...recoveryBugs,
  ...cutBugs,
  ...gapBugs,
  ...oldClientBugs,
  ...registryBugs,
  ...mirrorBugs,
  ...lastCopyBugs,
  ...excuseBugs,
];
