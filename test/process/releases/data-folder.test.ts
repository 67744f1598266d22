/** Today's broker opens the data folders of each release. One case is in data-folder-short.test.ts. */
import { testDataFolder } from './data-folder.contract.ts';
import { releases } from './releases.ts';

for (const [at, release] of releases().toReversed().entries()) {
  await testDataFolder(release, 'stopped');
  if (at > 0) await testDataFolder(release, 'killed');
  await testDataFolder(release, 'with extreme settings');
}
