// Stores what an operator reports about an absent broker as a dynamic configuration of this broker.

import { type Absence, absenceConfig } from '../../core/config/broker-marks.ts';
import { configResourceType } from '../../core/metadata/configs.ts';
import {
  type AbsenceControl,
  type AbsenceReason,
  AbsenceRefusal,
} from '../../../common/admin-api/absence-control.ts';
import { errorCode } from '../../../common/protocol/error-codes.ts';
import { type ControllerGate, ProposalError } from './controller-gate.ts';

/** Returns false if the broker is not registered. Rejects with ProposalError. */
export async function storeAbsence(
  controller: ControllerGate,
  broker: number,
  reason: Absence,
): Promise<boolean> {
  const resource = { type: configResourceType.broker, name: String(broker) };
  const changes = [{ name: absenceConfig, operation: 'set' as const, value: reason }];
  const command = { resources: [{ resource, changes }], replace: false, validateOnly: false };
  const [result] = await controller.propose('alterConfigs', command);
  return result!.errorCode === errorCode.NONE;
}

export class AbsenceReports implements AbsenceControl {
  readonly #controller: ControllerGate;

  constructor(controller: ControllerGate) {
    this.#controller = controller;
  }

  async report(broker: number, reason: AbsenceReason): Promise<void> {
    const isStored = await storeAbsence(this.#controller, broker, reason).catch((error: unknown) => {
      if (!(error instanceof ProposalError)) throw error;
      throw new AbsenceRefusal('unavailable', error.message);
    });
    if (!isStored) throw new AbsenceRefusal('unknown-broker', `Broker ${broker} is not registered.`);
  }
}
