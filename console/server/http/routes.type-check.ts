/**
 * Shows that the compiler refuses a route of the server that differs from the table in `console/api/routes.ts`. `make lint` fails if a
 * line after `@ts-expect-error` compiles. Nothing runs or imports this file.
 */
import { groupParamsSchema } from '../../api/groups.ts';
import { newPasswordSchema, newUserSchema, userListSchema, userParamsSchema } from '../../api/users.ts';
import type { Routes } from './routes.ts';

export function wrongRoutes(routes: Routes): void {
  const name = 'PUT /access/users/:user/password';
  const operation = { operationId: '', summary: '', writes: true, handle: async (): Promise<void> => {} };
  const correct = { ...operation, params: userParamsSchema, body: newPasswordSchema };
  routes.json(name, correct);
  // @ts-expect-error The table has no such route.
  routes.json('POST /access/users/:user/password', correct);
  // @ts-expect-error The schema is for another path parameter.
  routes.json(name, { ...correct, params: groupParamsSchema });
  // @ts-expect-error The body would not be validated.
  routes.json(name, { ...operation, params: userParamsSchema });
  // @ts-expect-error The schema is for another body.
  routes.json('POST /access/users', { ...operation, body: newPasswordSchema });
  // @ts-expect-error The route has no query.
  routes.json(name, { ...correct, query: newUserSchema });
  // @ts-expect-error The handler does not return the list.
  routes.json('GET /access/users', { ...operation, response: userListSchema });
}
