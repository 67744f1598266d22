// The field `brokerProblems`, which several routes return.

import { type TSchema, Type } from 'typebox';

import { brokerProblemHelp as help } from '../../common/admin-api/broker-problem.ts';

export const brokerProblemsSchema: TSchema = Type.Array(
  Type.Object({
    broker: Type.Integer(),
    cause: Type.String({ description: help.cause }),
    isDemoted: Type.Boolean({ description: help.isDemoted }),
    forMs: Type.Integer({ description: help.forMs }),
    message: Type.String({ description: help.message }),
    detail: Type.String({ description: help.detail }),
  }),
  { description: 'The sick and demoted brokers of the cluster. One broker can have several problems.' },
);
