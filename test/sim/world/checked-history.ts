/** A history whose records are also checked at the moment at which a client learns of them. */
import { History, type Placed, type Polled } from '../../support/history/history.ts';

export type RecordEvent = 'acknowledged' | 'read';

export class CheckedHistory extends History {
  readonly #check: (event: RecordEvent, placed: Placed) => void;

  constructor(check: (event: RecordEvent, placed: Placed) => void) {
    super({ exactlyOnce: () => true });
    this.#check = check;
  }

  override acknowledged(placed: Placed): void {
    this.#check('acknowledged', placed);
    super.acknowledged(placed);
  }

  override polled(reader: string, polled: Polled): void {
    this.#check('read', polled);
    super.polled(reader, polled);
  }
}
