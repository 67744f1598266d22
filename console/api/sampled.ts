/** Parts of responses that come from the console's samples of the cluster. */
import { Type } from 'typebox';

import { epochMs, schema, type Schema } from './schema.ts';

export interface Gap {
  readonly brokerId: number;
  readonly reason: string;
}

export const gapsSchema: Schema<readonly Gap[]> = schema(
  Type.Unsafe<readonly Gap[]>(
    Type.Array(Type.Object({ brokerId: Type.Integer(), reason: Type.String() }), {
      description: 'The brokers that did not answer. The response lacks what only they know.',
    }),
  ),
);

export interface Series {
  readonly timesMs: number[];
  readonly values: (number | null)[];
}

export const seriesSchema = (description: string): Schema<Series> =>
  schema(
    Type.Object(
      {
        timesMs: Type.Array(epochMs('The time of a sample, oldest first.')),
        values: Type.Array(Type.Union([Type.Number(), Type.Null()]), {
          description: 'Null if it was unknown.',
        }),
      },
      { description: `${description} It covers the last hour, as far as the console has sampled it.` },
    ),
  );
