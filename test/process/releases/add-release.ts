/** `make add-release`: writes the list of everything that a commit offers. From then on, the tests treat the commit as a release. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../support/process.ts';
import { offersOf } from './offers/all-offers.ts';
import { buildOf, listsFolder, listText, releases } from './releases.ts';

const { stdout } = await mustRun('git', ['rev-parse', '--verify', `${process.argv[2] ?? 'HEAD'}^{commit}`]);
const commit = stdout.toString().trim();
const earlier = releases().map((release) => release.commit);
// The list of a known release is written again, for example after a new kind of offer was added.
const number = earlier.includes(commit) ? earlier.indexOf(commit) + 1 : earlier.length + 1;
const file = join(listsFolder, `${String(number).padStart(3, '0')}-${commit.slice(0, 8)}.jsonl`);
const offers = await offersOf(await buildOf(commit));
await writeFile(file, listText({ commit, offers }));
process.stdout.write(`${file}: ${offers.size} offers\n`);
