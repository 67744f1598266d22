/** The usual operations, with the clients that npm brings. */
import { clientKinds } from './clients.ts';
import { testOperations } from './operations.contract.ts';

await testOperations(clientKinds.filter(({ tools }) => tools.length === 0));
