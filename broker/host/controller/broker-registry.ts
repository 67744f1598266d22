// The interface through which a broker registers and sends heartbeats. The requests are Kafka's own, also if the controller runs in the
// same process.

import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../../../common/protocol/generated/broker-heartbeat.ts';
import type {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../../common/protocol/generated/broker-registration.ts';

/** Both methods reject with ProposalError if no controller has executed the request. A repeated request does no harm. */
export interface BrokerRegistry {
  register(request: BrokerRegistrationRequest): Promise<BrokerRegistrationResponse>;
  heartbeat(request: BrokerHeartbeatRequest): Promise<BrokerHeartbeatResponse>;
}
