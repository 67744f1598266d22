// Tests the simulation of whole clusters: it must find the planted bugs.

import { findsSomeBugs } from '../../support/hunt/mutants.contract.ts';
import { mutants } from './mutants.ts';

findsSomeBugs(import.meta.url, mutants, { count: 2, seedsMax: 100 });
