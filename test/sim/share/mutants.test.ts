// Tests the simulation of share groups: it must find the planted bugs.

import { findsEachBug, firstBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, firstBugs(mutants, 3), 20);
