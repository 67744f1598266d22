// DescribeUserScramCredentials (key 50, KIP-554), version 0. Returns the mechanisms and iterations of users, never their secrets.

import { scramCredentialsIn } from '../../../core/metadata/keyed-records.ts';
import { errorCode } from '../../../../common/protocol/error-codes.ts';
import {
  describeUserScramCredentialsApi,
  describeUserScramCredentialsResponse,
  describeUserScramCredentialsResponseResult,
} from '../../../../common/protocol/generated/describe-user-scram-credentials.ts';
import type { AdminDependencies } from '../admin-dependencies.ts';
import { type AnyRoute, route } from '../../route.ts';

export function describeUserScramCredentialsRoute({
  metadata,
}: Pick<AdminDependencies, 'metadata'>): AnyRoute {
  return route(describeUserScramCredentialsApi, {
    guard: (guards) => guards.onCluster('Describe'),
    quota: { kind: 'request' },
    cost: { kind: 'listing', subjectOf: () => 'users' },
    handle: ({ users }) => {
      const known = Map.groupBy(scramCredentialsIn(metadata.image().keyed), ({ name }) => name);
      const names = users === null || users.length === 0 ? known.keys() : users.map(({ name }) => name);
      const results = [...Map.groupBy(names, (name) => name)].map(([user, { length: times }]) => {
        const credentials = known.get(user);
        if (times === 1 && credentials !== undefined) {
          const credentialInfos = credentials.map(({ mechanism, iterations }) => ({ mechanism, iterations }));
          return describeUserScramCredentialsResponseResult({ user, credentialInfos });
        }
        const [code, problem] =
          times > 1
            ? [
                errorCode.DUPLICATE_RESOURCE,
                'Cannot describe SCRAM credentials for the same user twice in a single request',
              ]
            : [errorCode.RESOURCE_NOT_FOUND, 'Attempt to describe a user credential that does not exist'];
        return describeUserScramCredentialsResponseResult({
          user,
          errorCode: code,
          errorMessage: `${problem}: ${user}`,
        });
      });
      return describeUserScramCredentialsResponse({ results });
    },
    failure: ({ users }, code) =>
      describeUserScramCredentialsResponse({
        errorCode: code,
        results: (users ?? []).map(({ name }) =>
          describeUserScramCredentialsResponseResult({ user: name, errorCode: code }),
        ),
      }),
  });
}
