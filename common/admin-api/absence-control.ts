// Lets an operator tell why a broker is away. The cluster then knows how long its replicas should wait for it.

export const absenceReasons = ['restarting', 'gone', 'volume-lost'] as const;
export type AbsenceReason = (typeof absenceReasons)[number];

export interface AbsenceControl {
  /** Rejects with AbsenceRefusal. The reason is forgotten when the broker returns. */
  report(broker: number, reason: AbsenceReason): Promise<void>;
}

export class AbsenceRefusal extends Error {
  override readonly name = 'AbsenceRefusal';
  readonly kind: 'unknown-broker' | 'unavailable';

  constructor(kind: AbsenceRefusal['kind'], message: string) {
    super(message);
    this.kind = kind;
  }
}
