// The rules for the settings with which a topic validates its records against the schema registry.

import type { TopicConfig } from './config-tables.ts';

export const validatesSchemas = (config: TopicConfig): boolean =>
  config.confluentValueSchemaValidation ||
  config.confluentKeySchemaValidation ||
  config.caudalSchemaContent !== 'off';

export function schemaValidationProblem(config: TopicConfig): string | undefined {
  if (!/^[\w.-]*$/.test(config.confluentSchemaValidationContextName))
    return 'confluent.schema.validation.context.name must be default, or the name of a context such as .sales.';
  // A dead letter may be a copy of a broken record. If its topic refused it, the share group could never go on.
  if (config.errorsDeadletterqueueGroupEnable && validatesSchemas(config))
    return 'A topic with errors.deadletterqueue.group.enable=true cannot validate schemas, because it must take broken records too.';
  return undefined;
}
