/**
 * Bodies must have the exact types of their schema. The validator of fastify converts types, which suits only paths and queries: it
 * would turn a rounded number into an offset, and an empty string into null. So routes name their schema `exactBody`, which it ignores.
 */
import type { FastifyRequest, FastifySchema } from 'fastify';
import { Check, Errors } from 'typebox/value';

import { HttpError, violationText } from './errors.ts';

declare module 'fastify' {
  interface FastifySchema {
    exactBody?: object;
  }
}

export async function checkBody({ routeOptions, body }: FastifyRequest): Promise<void> {
  const exactBody = routeOptions.schema?.exactBody;
  if (exactBody === undefined || Check(exactBody, body)) return;
  const [first] = Errors(exactBody, body);
  // For an unknown field, typebox says "schema is false".
  const isUnknown = first!.keyword === 'boolean';
  throw new HttpError(
    400,
    violationText('body', isUnknown ? { ...first!, message: 'is an unknown field' } : first!),
  );
}

/** The schema of a route as the OpenAPI document needs it. */
export const withBody = ({ exactBody, ...others }: FastifySchema = {}): FastifySchema =>
  exactBody === undefined ? others : { ...others, body: exactBody };
