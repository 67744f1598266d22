/** docs/reference/cli.md: the help of every command, as the command line prints it. */
import { allCommands, buildProgram } from '../cli/program.ts';
import type { GeneratedPage } from './generated-page.ts';

const helpWidth = 100;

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
  return allCommands(program)
    .map(({ command, path }) => {
      command.configureOutput({ getOutHelpWidth: () => helpWidth, getOutHasColors: () => false });
      return `## ${path}\n\n\`\`\`text\n${command.helpInformation().trimEnd()}\n\`\`\`\n`;
    })
    .join('\n');
}

export const cliPage: GeneratedPage = { file: 'reference/cli.md', body };
