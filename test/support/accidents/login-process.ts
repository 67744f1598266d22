/** A child process that makes its part of a storm of logins. Its connections stay open until it ends. */
import { type ChildProcess, fork } from 'node:child_process';
import { on, once } from 'node:events';
import { type Attempt, Connector, type Tally } from './connector.ts';

export class LoginProcess {
  readonly #child: ChildProcess;
  readonly #exited: Promise<unknown>;
  readonly #messages: AsyncIterator<unknown[]>;
  /** Resolves when the process has loaded its code. */
  readonly ready: Promise<unknown>;

  constructor(settings: Readonly<Record<string, string>>) {
    this.#child = fork(import.meta.filename, [JSON.stringify(settings)], { execArgv: [] });
    this.#exited = once(this.#child, 'exit');
    this.#messages = on(this.#child, 'message', { close: ['exit'] });
    this.ready = this.#nextMessage();
  }

  logIn(attempts: readonly Attempt[]): Promise<Tally> {
    this.#child.send(attempts);
    return this.#nextMessage<Tally>();
  }

  async end(): Promise<void> {
    this.#child.kill();
    await this.#exited;
  }

  async #nextMessage<Message>(): Promise<Message> {
    const next = await this.#messages.next();
    if (next.done === true) throw new Error('a login process has ended early');
    return next.value[0] as Message;
  }
}

if (import.meta.main) {
  process.on('disconnect', () => process.exit());
  const settings = JSON.parse(process.argv[2]!) as Record<string, string>;
  const connector = await Connector.create('SASL_SSL', settings);
  process.on('message', (attempts: Attempt[]) => {
    void connector.connectAtOnce(attempts).then(() => process.send!(connector.tally));
  });
  process.send!('ready');
}
