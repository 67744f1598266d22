// The dependencies that the files of this folder share.

import type { BrokerId } from '../../../../common/base/brand.ts';
import type {
  SurveyMirrorRequest,
  SurveyMirrorResponse,
} from '../../../../common/protocol/generated/survey-mirror.ts';
import type { BrokerPorts } from '../../../ports.ts';
import type { BrokerCalls } from '../../../host/broker-calls.ts';
import type { ControllerGate } from '../../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../../host/metadata/metadata-view.ts';
import type { Tasks } from '../../../../common/flow/tasks.ts';

export interface DriverContext {
  readonly ports: Pick<BrokerPorts, 'clock' | 'timers' | 'logger'>;
  readonly tasks: Tasks;
  readonly brokerId: BrokerId;
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  readonly isActiveController: () => boolean;
  readonly calls: BrokerCalls;
  /** Answers a survey for this node. */
  readonly surveyHere: (request: SurveyMirrorRequest) => SurveyMirrorResponse;
}
