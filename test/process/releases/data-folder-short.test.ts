/** The short form of data-folder.test.ts: the newest release is killed, and today's broker opens its folder. */
import { testDataFolder } from './data-folder.contract.ts';
import { releases } from './releases.ts';

await testDataFolder(releases().at(-1)!, 'killed');
