// AlterUserScramCredentials (key 51, KIP-554), version 0. The client sends a salted password. Only the keys that are derived from it are
// stored, which are not enough to log in.

import {
  alterUserScramCredentialsApi,
  type AlterUserScramCredentialsRequest,
  type AlterUserScramCredentialsResponse,
  alterUserScramCredentialsResponse,
} from '../../../../common/protocol/generated/alter-user-scram-credentials.ts';
import { userScramCredentialRecord } from '../../../../common/protocol/generated/record/user-scram-credential-record.ts';
import { scramCredential, scramMechanismOf } from '../../../../common/protocol/scram-credential.ts';
import { type AdminDependencies, orRefusal } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

export function alterUserScramCredentialsRoute({
  controller,
  cryptography,
}: Pick<AdminDependencies, 'controller' | 'cryptography'>): AnyRoute {
  return route(alterUserScramCredentialsApi, {
    guard: (guards) => guards.alterUserScramCredentials,
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) => {
      const upsertions = request.upsertions.map((upsertion) => {
        const { name, mechanism: code, iterations, saltedPassword } = upsertion;
        const mechanism = scramMechanismOf(code);
        // The controller refuses a credential without keys. Everybody could log in with an empty salted password.
        return mechanism === undefined || saltedPassword.length === 0
          ? userScramCredentialRecord({ name, mechanism: code, iterations })
          : scramCredential(cryptography, mechanism, upsertion);
      });
      const work = controller
        .propose('alterScramCredentials', { deletions: request.deletions, upsertions })
        .then((results) => alterUserScramCredentialsResponse({ results: [...results] }));
      return orRefusal(work, (code, message) => refusal(request, code, message));
    },
    failure: (request, code) => refusal(request, code, null),
  });
}

function refusal(
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
  errorCode: number,
  errorMessage: string | null,
): AlterUserScramCredentialsResponse {
  const users = new Set([...deletions, ...upsertions].map(({ name }) => name));
  return alterUserScramCredentialsResponse({
    results: [...users].map((user) => ({ user, errorCode, errorMessage })),
  });
}
