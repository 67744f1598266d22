// Tests the simulation of tiered topics: it must find the planted bugs.

import { findsSomeBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsSomeBugs(import.meta.url, mutants, { count: 6, seedsMax: 30 });
