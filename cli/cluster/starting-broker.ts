/** Explains a refused connection. A broker that restores from a bucket has no Kafka listener yet, but its admin endpoint answers. */
import { ConnectionError } from '../../client/errors.ts';
import type { HealthCheck } from '../../common/admin-api/broker-view.ts';
import { adminJson } from '../check/admin-endpoint.ts';
import { CommandError, explain, oneLine } from '../terminal/failure.ts';

export interface AdminChoice {
  readonly admin?: string;
}

const timeout = 2_000;

/** Without a choice, only the default Kafka port suggests a port of the admin endpoint. Undefined if nothing does. */
export function adminBeside(address: string, { admin }: AdminChoice, own = ''): AdminChoice | undefined {
  if (admin !== undefined) return { admin };
  // The command runs beside a broker, and `adminJson` reads this address itself.
  if (own !== '') return {};
  return address.endsWith(':9092') ? { admin: address.replace(/9092$/, '9644') } : undefined;
}

/** Returns an error with the progress of the start, or `error` itself if it is no refused connection. */
export async function withStartProgress(error: unknown, choice: AdminChoice): Promise<unknown> {
  if (!(error instanceof ConnectionError) || error.reason !== 'refused') return error;
  const admin = adminBeside(error.address, choice, process.env['CAUDAL_ADMIN_LISTENER']);
  try {
    const { checks } = admin
      ? await adminJson<{ checks: unknown }>({ ...admin, timeout }, '/readyz', 'checks')
      : {};
    const failed = Array.isArray(checks) && (checks as HealthCheck[]).find(({ state }) => state === 'failed');
    if (failed) return new CommandError(oneLine(`${error.address} does not serve: ${failed.reason}`));
  } catch (problem) {
    if (!(problem instanceof CommandError)) throw problem;
    if (choice.admin !== undefined) return new CommandError(`${error.message}, and ${problem.message}`);
  }
  const hint = '; for the progress of a restore, give --admin HOST:PORT';
  return choice.admin === undefined ? new CommandError(`${explain(error)}${hint}`) : error;
}
