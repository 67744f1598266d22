/** Installs and builds the programs of the mirror's tests. test/clients/old/install.ts has the old versions of Kafka. */
import { goDriver } from '../../../support/programs/go.ts';
import { pythonInterpreter } from '../../../support/programs/python.ts';
import { javaDriverClassPath } from '../../conformance/clients.ts';
import { applicationsClassPath } from './applications.ts';

// Two runs of Maven at once could write the same files of its repository. One failure does not stop the others.
for (const install of [
  javaDriverClassPath,
  applicationsClassPath,
  pythonInterpreter,
  () => goDriver('franz-go'),
]) {
  await install().catch((error: unknown) => {
    console.error(error);
    process.exitCode = 1;
  });
}
