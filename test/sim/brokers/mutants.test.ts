// Tests the simulation of whole brokers: it must find the planted bugs.

import { findsEachBug, firstBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, firstBugs(mutants, 1), 300);
