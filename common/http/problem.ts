// Errors of the admin endpoint and of the console as problem details (RFC 9457).

import { STATUS_CODES } from 'node:http';

import type { FastifyReply } from 'fastify';
import { type Static, Type } from 'typebox';

export const problemContentType = 'application/problem+json';

export const problemSchema: Type.TObject<{
  type: Type.TString;
  title: Type.TString;
  status: Type.TInteger;
  detail: Type.TString;
  instance: Type.TString;
  kafkaErrorCode: Type.TOptional<Type.TString>;
}> = Type.Object(
  {
    type: Type.String({ description: 'Problem type; about:blank if the status code is enough.' }),
    title: Type.String({ description: 'Name of the HTTP status.' }),
    status: Type.Integer(),
    detail: Type.String({ description: 'What happened.' }),
    instance: Type.String({ description: 'URL of the request, with its query.' }),
    kafkaErrorCode: Type.Optional(
      Type.String({ description: 'Name of the Kafka error code, if there is one.' }),
    ),
  },
  { $id: 'Problem' },
);

export type Problem = Static<typeof problemSchema>;

export const problem = (status: number, detail: string, instance: string): Problem => ({
  type: 'about:blank',
  title: STATUS_CODES[status] ?? 'Error',
  status,
  detail,
  instance,
});

export interface ProblemOptions {
  readonly status: number;
  readonly detail: string;
  /** Name of a Kafka error code. */
  readonly kafkaErrorCode?: string;
}

/** Value of the Retry-After header for 503 responses. */
const retryAfterSeconds = 1;

/** Sends a problem response. A 503 response has a Retry-After header. */
export async function sendProblem(reply: FastifyReply, options: ProblemOptions): Promise<FastifyReply> {
  const { status, detail, kafkaErrorCode } = options;
  const { url } = reply.request;
  if (status === 503) reply.header('retry-after', retryAfterSeconds);
  return reply
    .code(status)
    .type(problemContentType)
    .send({ ...problem(status, detail, url), ...(kafkaErrorCode === undefined ? {} : { kafkaErrorCode }) });
}

/** A problem response for the schema of a route. */
export const problemResponse = (description: string): object => ({ ...Type.Ref('Problem'), description });

export const unavailableResponse: object = {
  503: problemResponse('Temporarily unavailable: retry after Retry-After seconds.'),
};
