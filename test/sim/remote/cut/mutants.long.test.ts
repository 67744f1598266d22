// Tests the stories of the cut of a restore point: they must find every mutant.

import { findsEachBug } from '../../../support/mutation/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, mutants, 1);
