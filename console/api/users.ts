/** Users with SCRAM credentials. No response has a password. */
import { Type } from 'typebox';

import { closed, schema, type Schema } from './schema.ts';

export type UserMechanism = 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

const mechanism = Type.Enum(['SCRAM-SHA-256', 'SCRAM-SHA-512']);
// Control characters separate the fields of SASL messages, so nobody could sign in with them.
const text = (maxLength: number, description: string): Type.TString =>
  Type.String({ minLength: 1, maxLength, pattern: '^\\P{Cc}*$', description });
const password = text(4096, 'The brokers get only a salted hash of it.');

export interface UserSummary {
  readonly name: string;
  readonly credentials: { readonly mechanism: UserMechanism; readonly iterations: number }[];
}

export interface UserList {
  readonly users: UserSummary[];
}

export const userListSchema: Schema<UserList> = schema(
  Type.Object({
    users: Type.Array(
      Type.Object({
        name: Type.String({ description: 'Without `User:`.' }),
        credentials: Type.Array(Type.Object({ mechanism, iterations: Type.Integer() })),
      }),
    ),
  }),
);

export interface NewUser {
  readonly name: string;
  readonly password: string;
  readonly mechanisms?: UserMechanism[];
}

export const newUserSchema: Schema<NewUser> = schema(
  Type.Object(
    {
      name: text(1024, 'Without `User:`.'),
      password,
      mechanisms: Type.Optional(
        Type.Array(mechanism, { minItems: 1, uniqueItems: true, description: 'By default, both.' }),
      ),
    },
    closed,
  ),
);

export interface NewPassword {
  readonly password: string;
}

export const newPasswordSchema: Schema<NewPassword> = schema(Type.Object({ password }, closed));

export const userParamsSchema: Schema<{ readonly user: string }> = schema(
  Type.Object({ user: Type.String({ maxLength: 1024, description: 'The name, without `User:`.' }) }),
);
