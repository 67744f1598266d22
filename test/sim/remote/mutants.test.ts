// Tests the simulation of tiered topics: it must find the planted bugs.

import { findsEachBug, firstBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, firstBugs(mutants, 6), 30);
