/** The usual operations, with the clients that need another language or program. */
import { clientKinds } from './clients.ts';
import { testOperations } from './operations.contract.ts';

await testOperations(clientKinds.filter(({ tools }) => tools.length > 0));
