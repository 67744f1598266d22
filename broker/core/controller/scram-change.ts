// Sets and deletes SCRAM credentials (KIP-554). As in Kafka, a command may change only one credential of each user.

import type { Decision } from '../../../common/base/machine.ts';
import type { RemoveUserScramCredentialRecord } from '../../../common/protocol/generated/record/remove-user-scram-credential-record.ts';
import type { UserScramCredentialRecord } from '../../../common/protocol/generated/record/user-scram-credential-record.ts';
import {
  scramIterationsMax,
  scramIterationsMin,
  scramMechanismOf,
} from '../../../common/protocol/scram-credential.ts';
import { scramCredentialIn } from '../metadata/keyed-records.ts';
import type { MetadataRecord } from '../metadata/metadata-record.ts';
import { type ApiError, apiError, noError } from './api-error.ts';
import type { ControllerView } from './controller-view.ts';

export interface AlterScramCommand {
  readonly deletions: readonly RemoveUserScramCredentialRecord[];
  readonly upsertions: readonly UserScramCredentialRecord[];
}

export interface AlterScramResult extends ApiError {
  readonly user: string;
}

type ScramRecord = Extract<MetadataRecord, { readonly type: `${'' | 'Remove'}UserScramCredentialRecord` }>;

/** Each broker keeps all credentials in memory, and sends the salt to clients that have not authenticated. */
const nameLengthMax = 1024;
const saltBytesMax = 1024;

export function decideScramChange(
  view: ControllerView,
  { deletions, upsertions }: AlterScramCommand,
): Decision<MetadataRecord, readonly AlterScramResult[]> {
  const changes = [
    ...deletions.map(
      ({ name, mechanism }): ScramRecord => ({
        type: 'RemoveUserScramCredentialRecord',
        value: { name, mechanism },
      }),
    ),
    ...upsertions.map((value): ScramRecord => ({ type: 'UserScramCredentialRecord', value })),
  ];
  const records: MetadataRecord[] = [];
  const response = [...Map.groupBy(changes, ({ value }) => value.name)].map(([user, [first, second]]) => {
    const error = changeError(view, first!) ?? (second && twice);
    if (error === undefined) records.push(first!);
    return { user, ...(error ?? noError) };
  });
  return { records, response };
}

const twice = apiError('DUPLICATE_RESOURCE', 'A user credential cannot be altered twice in the same request');

function changeError({ image }: ControllerView, { type, value }: ScramRecord): ApiError | undefined {
  const unacceptable = (message: string): ApiError => apiError('UNACCEPTABLE_CREDENTIAL', message);
  if (value.name === '') return unacceptable('Username must not be empty');
  if (scramMechanismOf(value.mechanism) === undefined)
    return apiError('UNSUPPORTED_SASL_MECHANISM', 'Unknown SCRAM mechanism');
  if (type === 'RemoveUserScramCredentialRecord')
    return scramCredentialIn(image.keyed, value.name, value.mechanism) === undefined
      ? apiError('RESOURCE_NOT_FOUND', 'Attempt to delete a user credential that does not exist')
      : undefined;
  if (value.iterations < scramIterationsMin) return unacceptable('Too few iterations');
  if (value.iterations > scramIterationsMax) return unacceptable('Too many iterations');
  if (value.name.length > nameLengthMax)
    return unacceptable(`Username must have at most ${nameLengthMax} characters`);
  if (value.storedKey.length === 0) return unacceptable('Salted password must not be empty');
  if (value.salt.length === 0 || value.salt.length > saltBytesMax)
    return unacceptable(`Salt must have 1 to ${saltBytesMax} bytes`);
  return undefined;
}
