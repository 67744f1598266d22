/** Installs the old clients and the old versions of Kafka into the cache. One failure does not stop the others. */
import { oldKafkaClassPath, oldKafkaVersions } from '../../support/programs/old-kafka.ts';
import { oldClients } from './drivers.ts';
import { burrowProgram, telegrafProgram } from './programs.ts';

async function installInOrder(installers: readonly (() => Promise<unknown>)[]): Promise<void> {
  for (const install of installers) {
    await install().catch((error: unknown) => {
      console.error(error);
      process.exitCode = 1;
    });
  }
}

await Promise.all([
  installInOrder([telegrafProgram]),
  // Two runs of Maven at once could write the same files of its repository.
  installInOrder([
    ...oldKafkaVersions.map((version) => () => oldKafkaClassPath(version)),
    ...oldClients.map((client) => () => client.command()),
    burrowProgram,
  ]),
]);
