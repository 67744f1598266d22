// The interface through which the operator reports why a broker is absent. The reason decides when the cluster replaces its replicas.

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
