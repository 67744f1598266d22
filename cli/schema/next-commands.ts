/** Writes the commands that `caudal schema` suggests. They repeat the user's options, so that a pasted command reaches the same registry. */
import { addressOf } from '../../common/port/network.ts';
import { shellWord } from '../terminal/shell-word.ts';
import type { SchemaOptions } from './connection.ts';
import type { LocalSchema } from './files/local-schema.ts';

/** The output may go into a log. */
const withoutLogins = (urls: string): string => urls.replaceAll(/(?<=:\/\/)[^/]*@/g, '');

/** `words` follow `caudal schema`. */
export function schemaCommandLine(words: readonly string[], options: SchemaOptions): string {
  const { bootstrapServer, profile, commandConfig, schemaRegistry, schemaRegistryCa } = options;
  const target = Object.entries({
    '-b': bootstrapServer?.map(addressOf).join(),
    '--profile': profile,
    '--command-config': commandConfig,
    '--schema-registry': schemaRegistry ? withoutLogins(schemaRegistry) : undefined,
    '--schema-registry-ca': schemaRegistryCa,
  }).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
  return ['caudal', 'schema', ...words, ...target].map(shellWord).join(' ');
}

/** A refusal names the policy LENIENT in the words of the API. Returns the way to set it here, or nothing for another refusal. */
export function policyHints(
  { subject, isResource }: LocalSchema,
  reasons: readonly string[],
  options: SchemaOptions & { readonly against?: string },
): string[] {
  if (!reasons.some((reason) => /compatibilityPolicy\b.*\bLENIENT\b/.test(reason))) return [];
  if (isResource === true) return ['For that policy, add compatibilityPolicy: LENIENT to the resource.'];
  if (options.against !== undefined) return ['To check with that policy, pass --lenient.'];
  return [
    `To set that policy, run \`${schemaCommandLine(['level', subject, '--policy', 'LENIENT'], options)}\`.`,
  ];
}
