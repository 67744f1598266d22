/**
 * `make add-release`: stores the list of everything that a commit offers. From then on, the tests treat the commit as a release.
 * The list of a known release is written again, for example after a new kind of offer was added.
 */
import { mustRun } from '../../support/process.ts';
import { offersOf } from './offers/all-offers.ts';
import { storeList } from './offers/lists.ts';
import { buildOf, listsFolder } from './releases.ts';

const { stdout } = await mustRun('git', ['rev-parse', '--verify', `${process.argv[2] ?? 'HEAD'}^{commit}`]);
const commit = stdout.toString().trim();
const offers = await offersOf(await buildOf(commit));
storeList(listsFolder, { commit, offers });
process.stdout.write(
  `${commit.slice(0, 8)} has ${offers.size} offers. Commit the changes in ${listsFolder}.\n`,
);
