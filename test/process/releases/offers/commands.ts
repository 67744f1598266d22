/** The commands, arguments and flags of a build, from the definitions of its command line. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Argument, Command, Option } from 'commander';
import type * as namesModule from '../../../../cli/kafka-tools/names.ts';
import type { KafkaTool } from '../../../../cli/kafka-tools/tool.ts';
import type * as programModule from '../../../../cli/program.ts';
import type { NamedOffer, Offer } from './offer.ts';

/** Each parser of a value gets these texts. After a change of them, write the lists again. */
const samples = [
  ...'-1 0 1 32767 100000 2147483647 0,1 500ms 1.5s 7d 2030-01-31 2030-01-31T12:00:00Z'.split(' '),
  ...'a a=b a= a/b a:0,1 a:9092,b:9092 [::1]:9092 start end earliest latest all stable classic'.split(' '),
];

function valueOffer({ argChoices, parseArg, defaultValue }: Argument | Option): Offer {
  const isAccepted = (text: string): boolean => {
    try {
      parseArg?.(text, undefined);
      return true;
    } catch {
      return false;
    }
  };
  const choices = argChoices ?? (samples.every(isAccepted) ? undefined : samples.filter(isAccepted));
  return {
    ...(choices && { choices }),
    ...(defaultValue !== undefined && { default: JSON.stringify(defaultValue) }),
  };
}

function flagOffer(option: Option): Offer {
  const { short, envVar, required, optional, conflictsWith } = option as Option & { conflictsWith: string[] };
  return {
    ...((required || optional) && valueOffer(option)),
    has: [short, envVar, required ? undefined : 'the form without a value'].filter(
      (one) => one !== undefined,
    ),
    rules: conflictsWith.map((other) => `not with ${other}`),
  };
}

export function offersOfCommand(path: string, command: Command): readonly NamedOffer[] {
  const { options, registeredArguments } = command;
  const rules = [
    ...options.filter(({ mandatory }) => mandatory).map(({ long }) => `required ${long}`),
    ...registeredArguments.flatMap(({ required }, at) => (required ? [`required argument ${at + 1}`] : [])),
  ];
  return [
    [`command ${path}`, { has: command.aliases(), rules }],
    ...options.map(
      (option): NamedOffer => [`flag ${path} ${option.long ?? option.short}`, flagOffer(option)],
    ),
    ...registeredArguments.map(
      (argument, at): NamedOffer => [
        `argument ${path} ${at + 1}`,
        { ...valueOffer(argument), has: argument.variadic ? ['several values'] : [] },
      ],
    ),
  ];
}

/** Kafka's tools in the image have their own tables of flags. */
export async function kafkaToolOffers(root: string): Promise<readonly NamedOffer[]> {
  const folder = join(root, 'cli/kafka-tools');
  if (!existsSync(join(folder, 'names.ts'))) return [];
  const { kafkaToolNames } = (await import(join(folder, 'names.ts'))) as typeof namesModule;
  const offers: NamedOffer[] = [];
  for (const name of kafkaToolNames) {
    const { tool } = (await import(join(folder, `${name.replace('kafka-', '')}.ts`))) as { tool: KafkaTool };
    for (const flag of Object.keys({ ...tool.flags, ...tool.aliases }))
      offers.push([`flag ${name} --${flag}`, {}]);
  }
  return offers;
}

export async function commandOffers(root: string): Promise<readonly NamedOffer[]> {
  const { allCommands, buildProgram } = (await import(join(root, 'cli/program.ts'))) as typeof programModule;
  // No command runs, and the names of the entry points differ between releases.
  const runs = new Proxy({}, { get: () => ({}) }) as programModule.Runs;
  return allCommands(buildProgram(runs)).flatMap(({ path, command }) => offersOfCommand(path, command));
}
