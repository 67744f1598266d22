// Tests the simulation of folds: it must find the planted bugs. CAUDAL_MUTANTS sets how many are planted, from the start of the list.

import { findsEachBug } from '../../support/hunt/mutants.contract.ts';
import { countOfRun } from '../../support/seed.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, mutants.slice(0, countOfRun('CAUDAL_MUTANTS', 5)), 30);
