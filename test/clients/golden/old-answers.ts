/** Records the answers of Kafka 3.9.1 for test/process/traps/old-versions. `make golden` runs this file. */
import { writeFile } from 'node:fs/promises';
import { answersOf, commonSettings, kafkaAnswersFile } from '../../support/old-versions/answers.ts';
import { startOldKafka } from '../../support/programs/old-kafka.ts';

const settings = { ...commonSettings, 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' };

export async function answersOfOldKafka(): Promise<string[]> {
  const kafka = await startOldKafka({ version: '3.9.1', settings });
  try {
    return await answersOf(kafka.bootstrap);
  } finally {
    await kafka.remove();
  }
}

if (import.meta.main) await writeFile(kafkaAnswersFile, `${(await answersOfOldKafka()).join('\n')}\n`);
