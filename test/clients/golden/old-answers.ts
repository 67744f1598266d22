/** Records the answers of Kafka 3.9.1 for test/process/traps/old-versions. `make golden` runs this file. */
import { writeFile } from 'node:fs/promises';
import { answersOf, commonSettings, kafkaAnswersFile } from '../../support/old-versions/answers.ts';
import { startOldKafka } from '../../support/programs/old-kafka.ts';

const settings = { ...commonSettings, 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' };
const kafka = await startOldKafka({ version: '3.9.1', settings });
try {
  await writeFile(kafkaAnswersFile, `${(await answersOf(kafka.bootstrap)).join('\n')}\n`);
} finally {
  await kafka.remove();
}
