/** The options `--config` and `--delete-config` of the commands that alter groups and brokers. */
import type { ConfigChange } from '../client/admin/configs.ts';
import { UsageError } from './terminal/failure.ts';

export interface ConfigOptions {
  readonly config?: ReadonlyMap<string, string>;
  readonly deleteConfig?: readonly string[];
}

/** Throws UsageError if the options change nothing, or contradict each other. */
export function configChangeOf(options: ConfigOptions): ConfigChange {
  const { config: set = new Map<string, string>(), deleteConfig: remove = [] } = options;
  if (set.size + remove.length === 0)
    throw new UsageError('nothing to alter; give --config or --delete-config');
  const both = remove.find((key) => set.has(key));
  if (both !== undefined)
    throw new UsageError(`${both} is in --config and in --delete-config; remove one of them`);
  return { set, remove };
}
