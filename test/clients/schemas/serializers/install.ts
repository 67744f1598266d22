/** Installs the foreign serializers and buf into the cache. */
import { bufCommand } from '../../../support/programs/buf.ts';
import { driverCommands } from './drivers.ts';

const installers = [bufCommand, ...Object.values(driverCommands)];
for (const result of await Promise.allSettled(installers.map((install) => install()))) {
  if (result.status === 'fulfilled') continue;
  console.error(result.reason);
  process.exitCode = 1;
}
