/**
 * Puts the target of a copy into the mode IMPORT, in which it gives no ids of its own. The mode is set only before the first write.
 * So a copy that has nothing to do changes nothing, also if both addresses lead to the same registry.
 */
import type { RegistryClient } from '../../../common/schemas/registry-client.ts';
import { CommandError } from '../../terminal/failure.ts';
import { contextOf } from '../whole-schemas.ts';

export class ImportMode {
  readonly #client: RegistryClient;
  readonly #mayEnter: boolean;
  /** The prefixes of the contexts that are in the mode. That of the default context is empty. */
  readonly #entered = new Set<string>();

  /** Without `mayEnter`, the target must already be in the mode. */
  constructor(client: RegistryClient, mayEnter: boolean) {
    this.#client = client;
    this.#mayEnter = mayEnter;
  }

  /** Prepares the context of a subject for a write. Rejects with CommandError if the user must decide. */
  async enter(subject: string): Promise<void> {
    for (const context of ['', contextOf(subject)]) {
      if (this.#entered.has(context)) continue;
      const scope = context === '' ? undefined : context;
      if ((await this.#client.mode(scope, { defaultToGlobal: scope !== undefined })) !== 'IMPORT') {
        if (scope === undefined && !this.#mayEnter)
          throw new CommandError(
            'the target already has schemas, and in the mode IMPORT its clients cannot register any; pass --force to copy anyway',
          );
        // Without `force`, the registry would remove its soft-deleted versions for good.
        await this.#client.setMode(scope, 'IMPORT', { force: true });
      }
      this.#entered.add(context);
    }
  }

  /** Rejects with CommandError if somebody has finished the move while this copy runs. */
  async assertUnchanged(): Promise<void> {
    if (this.#entered.size > 0 && (await this.#client.mode()) !== 'IMPORT')
      throw new CommandError(
        'the target has left the mode IMPORT, but the source has further changes; to copy them, start again with --force',
      );
  }
}
