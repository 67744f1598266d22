/** docs/reference/cli.md: the help of every command, with the options that most commands share explained once. */
import type { Command, Option } from 'commander';

import { allCommands, buildProgram } from '../cli/program.ts';
import { code, type GeneratedPage, table } from './generated-page.ts';

const helpWidth = 100;

const meaningOf = (command: Command, option: Option): string =>
  command.createHelp().optionDescription(option);

/** `common` has the meaning of each common option by its flags. An option with another meaning stays in the help. */
function section(command: Command, path: string, common: ReadonlyMap<string, string>): string {
  const visible = command.options.filter(({ hidden }) => !hidden);
  const shared = visible.filter((option) => common.get(option.flags) === meaningOf(command, option));
  const own = visible.filter((option) => !shared.includes(option));
  command.configureHelp({ ...command.configureHelp(), visibleOptions: () => own });
  command.configureOutput({ getOutHelpWidth: () => helpWidth, getOutHasColors: () => false });
  const help = `## ${path}\n\n\`\`\`text\n${command.helpInformation().trimEnd()}\n\`\`\`\n`;
  if (shared.length === 0) return help;
  const names = shared.map((option) => code(`--${option.name()}`)).join(', ');
  return `${help}\n[Common options](#common-options): ${shared.length === common.size ? 'all' : names}.\n`;
}

function body(): string {
  const nothing = (): Promise<void> => Promise.resolve();
  const program = buildProgram({
    broker: nothing,
    operator: nothing,
    tasks: { installDefinitions: nothing, release: nothing },
    repair: nothing,
    kafkaImport: nothing,
    quorumRecovery: nothing,
  });
  const commands = allCommands(program);
  // This command has the options of a client, and none of its own.
  const plain = commands.find(({ path }) => path === 'caudal user list')!.command;
  const options = plain.options.filter(({ hidden }) => !hidden);
  const common = new Map(options.map((option) => [option.flags, meaningOf(plain, option)]));
  const rows = Array.from(common, ([flags, meaning]) => [code(flags), meaning.replace(/\$\w+/g, code)]);
  return [
    '## Common options\n',
    'Each command has `-h, --help`, and its section says which of these options it takes.\n',
    `${table(['Option', 'Meaning'], rows)}\n`,
    ...commands.map(({ command, path }) => section(command, path, common)),
  ].join('\n');
}

export const cliPage: GeneratedPage = { file: 'reference/cli.md', body };
