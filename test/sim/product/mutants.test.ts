// Tests the simulation of the whole product: it must find the planted bugs.

import { findsSomeBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsSomeBugs(import.meta.url, mutants, { count: 8, seedsMax: 30 });
