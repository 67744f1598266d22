// Tests the simulation of replicated partitions: it must find the planted bugs.

import { findsSomeBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsSomeBugs(import.meta.url, mutants, { count: 3, seedsMax: 200 });
