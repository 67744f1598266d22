/** The routes of users. A password is only hashed: it is in no response, error or log line. */
import {
  deleteScramCredential,
  describeScramCredentials,
  type ScramDescription,
  setScramCredential,
} from '../../../client/admin/scram-credentials.ts';
import { nodeCryptography } from '../../../common/os/cryptography.ts';
import { newPasswordSchema, newUserSchema, userListSchema, userParamsSchema } from '../../api/users.ts';
import { HttpError } from '../http/errors.ts';
import type { Routes } from '../http/routes.ts';
import { untilShown } from '../topics/lookup.ts';
import { type AnsweringBroker, answeringBroker } from './answering-broker.ts';

async function credentialsOf(broker: AnsweringBroker, user: string): Promise<ScramDescription[]> {
  const credentials = await describeScramCredentials(broker, [user]);
  if (credentials.length === 0) throw new HttpError(404, `There is no user ${user}.`);
  return credentials;
}

const untilCredentials = (broker: AnsweringBroker, user: string, count: number): Promise<void> =>
  untilShown(async () => (await describeScramCredentials(broker, [user])).length === count);

export function userRoutes(routes: Routes): void {
  routes.json('GET /access/users', {
    operationId: 'listUsers',
    summary: 'List the users that have SCRAM credentials',
    writes: false,
    response: userListSchema,
    async handle({ identity }) {
      const all = await describeScramCredentials(await answeringBroker(identity));
      const byName = Map.groupBy(all, ({ user }) => user);
      return { users: Array.from(byName, ([name, credentials]) => ({ name, credentials })) };
    },
  });
  routes.json('POST /access/users', {
    operationId: 'createUser',
    summary: 'Create a user',
    writes: true,
    body: newUserSchema,
    async handle({ identity, body }) {
      const { name: user, password, mechanisms = ['SCRAM-SHA-512', 'SCRAM-SHA-256'] } = body;
      const broker = await answeringBroker(identity);
      if ((await describeScramCredentials(broker, [user])).length > 0)
        throw new HttpError(409, `The user ${user} exists already.`);
      for (const mechanism of mechanisms)
        await setScramCredential(broker, nodeCryptography, { user, mechanism, password });
      await untilCredentials(broker, user, mechanisms.length);
    },
  });
  routes.json('PUT /access/users/:user/password', {
    operationId: 'changePassword',
    summary: 'Change the password of a user, for all mechanisms that the user has',
    writes: true,
    params: userParamsSchema,
    body: newPasswordSchema,
    async handle({ identity, params, body: { password } }) {
      const broker = await answeringBroker(identity);
      for (const credential of await credentialsOf(broker, params.user))
        await setScramCredential(broker, nodeCryptography, { ...credential, password });
    },
  });
  routes.json('DELETE /access/users/:user', {
    operationId: 'deleteUser',
    summary: 'Delete the credentials of a user, but not its rules and quotas',
    writes: true,
    params: userParamsSchema,
    async handle({ identity, params: { user } }) {
      const broker = await answeringBroker(identity);
      for (const credential of await credentialsOf(broker, user))
        await deleteScramCredential(broker, credential);
      await untilCredentials(broker, user, 0);
    },
  });
}
