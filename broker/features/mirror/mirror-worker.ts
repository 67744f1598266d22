// One job that a broker does for all mirrors, such as the copy of records or of offsets. A worker reads the current metadata when it is
// created, and then follows its changes.

import type {
  SurveyMirrorRequest,
  SurveyMirrorResponse,
} from '../../../common/protocol/generated/survey-mirror.ts';
import type { MetadataDelta } from '../../core/metadata/delta.ts';

export interface MirrorWorker {
  /** Replicas and coordinators have seen the change already. */
  onMetadata(delta: MetadataDelta): void;
  /** This broker leads a partition of the topic later than the metadata said, because its replica was not ready. */
  onLateLeader?(topic: string): void;
  /** Adds what the worker knows of one mirror to the answer, after the workers before it. It never waits. */
  survey?(request: SurveyMirrorRequest, answer: SurveyMirrorResponse): void;
  /** Closes the connections, so that running work ends. The tasks of the worker are cancelled already. */
  close(): void;
}
