// Tests that the assertions of share groups can fail: each planted bug must trip its assertion.

import { findsEachBug } from '../../../support/mutation/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, mutants, 1);
