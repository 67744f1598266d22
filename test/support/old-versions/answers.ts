/**
 * Sends requests in old versions to one broker, and describes each response in a line. test/clients/golden/old-answers.ts stores the
 * answers of Kafka 3.9.1. The lines leave out messages of errors, times and paths. Produce and Fetch have tests of their own.
 */
import { errorName } from '../../../common/protocol/error-codes.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { WireClient } from '../wire/client.ts';
import { type Ask, questions } from './questions.ts';

export const kafkaAnswersFile: URL = new URL('kafka-answers.txt', import.meta.url);

export const commonSettings = {
  'super.users': 'User:ANONYMOUS',
  'offsets.topic.num.partitions': '1',
} as const;

const hiddenFields: ReadonlySet<string> = new Set([
  'errorMessage',
  'logDir',
  'topicId',
  'throttleTimeMs',
  'host',
  'port',
]);

function shown(key: string, value: unknown): unknown {
  if (hiddenFields.has(key)) return undefined;
  return key === 'errorCode' ? errorName(value as number) : value;
}

export async function answersOf(bootstrap: string): Promise<string[]> {
  const client = await WireClient.connect(bootstrap);
  const lines: string[] = [];
  const ask: Ask = async <Request, Response>(
    title: string,
    [api, version]: readonly [Api<Request, Response>, number],
    request: Request,
    part: (response: Response) => unknown = (response) => response,
  ) => {
    const response = await client.connection.request(api, version, request);
    lines.push(
      `${api.name} ${version} | ${title} | ${JSON.stringify(part(response), shown).replaceAll('"', '')}`,
    );
  };
  try {
    for (const question of questions) await question(ask, client);
  } finally {
    await client.close();
  }
  return lines;
}
