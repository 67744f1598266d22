// POST /v1/settings/check: tells if a broker could start with the given settings, before it is restarted with them. Nothing is
// changed. The check runs the same code as a start, with a configuration file that holds only these settings.

import type { FastifyInstance } from 'fastify';
import { Type } from 'typebox';

import type { BrokerView } from '../../common/admin-api/broker-view.ts';

/** Enough for a few hundred settings with long values. */
const bodyBytesMax = 1024 * 1024;

const requestSchema = Type.Object(
  {
    settings: Type.Record(Type.String(), Type.String(), {
      description: 'Values by the Kafka name of the setting.',
    }),
  },
  { additionalProperties: false },
);

const answerSchema = Type.Object({
  problems: Type.Array(Type.String(), {
    description: 'Errors that would prevent a start; empty if there are none.',
  }),
});

export function registerSettingsRoutes(app: FastifyInstance, view: BrokerView): void {
  const schema = {
    operationId: 'checkSettings',
    summary: 'Check if a broker could start with these settings',
    tags: ['broker'],
    body: requestSchema,
    response: { 200: { ...answerSchema, description: 'The result of the check.' } },
  };
  app.post<{ Body: { settings: Record<string, string> } }>(
    '/v1/settings/check',
    { schema, bodyLimit: bodyBytesMax },
    ({ body }) => ({ problems: view.settingsProblems(body.settings) }),
  );
}
