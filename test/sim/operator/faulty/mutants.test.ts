// The faulty API server finds the bugs that are planted in the operator.

import { findsSomeBugs } from '../../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsSomeBugs(import.meta.url, mutants, { count: 4, seedsMax: 200 });
