/** The stories of deleted topics that `make test` runs. stories.test.ts has the others. */
import { scenarioWith } from '../scenario/scenario.ts';
import * as stories from './stories.ts';

const scenario = scenarioWith(...stories.settings);

scenario(
  'a deleted topic disappears for clients, and returns with records, producers, configuration and offsets',
  stories.disappearsAndReturns,
);
scenario('three topics of one name keep their own records and offsets', stories.reusedName);
scenario(
  'a broker and coordinator that was down follows two topics that have swapped their names',
  stories.swapWhileDown,
);
scenario('a running broker gets a swap of names in one snapshot', stories.swapInSnapshot);
scenario(
  'a power cut before the rename of a folder is durable loses neither topic of that name',
  stories.powerCutAfterReuse,
);
scenario(
  'a transaction that is open at the deletion commits its records and offsets',
  stories.openTransaction,
);
