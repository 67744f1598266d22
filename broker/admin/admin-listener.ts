// Binds the admin port. The HTTP server behind it (server.ts) is loaded on the first connection.

import type { Logger } from '../../common/port/logger.ts';
import type { Endpoint } from '../../common/port/network.ts';
import { LateListener } from '../http/late-listener.ts';
import type { AdminSecurity } from './callers.ts';
import type { AdminView } from './server.ts';

const waitingMax = 64;

/** Port 0 binds any free port. `security` is called when the server is loaded. Rejects with ListenError. */
export const openAdminListener = (
  view: AdminView,
  address: Endpoint,
  logger: Logger,
  security?: () => Promise<AdminSecurity>,
): Promise<LateListener> =>
  LateListener.open({
    name: 'admin',
    address,
    waitingMax,
    logger,
    load: async (bound) => (await import('./server.ts')).takeOver(view, bound, logger, await security?.()),
  });
