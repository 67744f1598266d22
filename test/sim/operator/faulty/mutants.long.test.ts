// The faulty API server finds the bugs that are planted in the operator.

import { findsEachBug } from '../../../support/mutation/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsEachBug(import.meta.url, mutants, 200);
