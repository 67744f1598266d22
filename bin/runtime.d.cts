// Types of runtime.cjs.
export interface CommandLine {
  readonly file: string;
  readonly args: string[];
  readonly env: Record<string, string | undefined>;
}

export function commandLine(args: readonly string[]): CommandLine;
export function mayUseNodeInternals(): boolean;
export function nodeFile(): string;
export function installNode(): string;
