// Dependencies of the admin APIs. Each API takes only those that it needs.

import type { BrokerId } from '../../../common/base/brand.ts';
import type { ConfigCache } from '../../core/config/config-cache.ts';
import type { ConfigValues } from '../../core/metadata/configs.ts';
import { type ControllerGate, ProposalError } from '../../host/controller/controller-gate.ts';
import type { MetadataView } from '../../host/metadata/metadata-view.ts';
import { refusalCode } from '../../host/controller/proposal-codes.ts';
import type { Cryptography } from '../../../common/port/cryptography.ts';
import type { Logger } from '../../../common/port/logger.ts';
import type { Random } from '../../../common/port/random.ts';
import type { ErrorCode } from '../../../common/protocol/error-codes.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import type { AnyRoute } from '../route.ts';

export interface AdminDependencies {
  readonly metadata: Pick<MetadataView, 'image'>;
  readonly controller: ControllerGate;
  /** Creates topic ids. */
  readonly random: Pick<Random, 'uuid'>;
  readonly cryptography: Cryptography;
  readonly logger: Logger;
  readonly configs: ConfigCache;
  readonly clusterId: string;
  readonly brokerId: BrokerId;
  /** Static settings from the start of this broker. */
  readonly staticConfigs: ConfigValues;
  /** Undefined for requests that nodes send on their own: no quota applies to them. */
  readonly quotas?: ClientQuotas | undefined;
  /** Ids of the voters of the metadata quorum. Undefined without a quorum. */
  readonly voterIds?: () => readonly number[];
  /** Resolves when the other nodes know what is committed now. Undefined without a quorum. */
  readonly untilNodesKnow?: () => Promise<void>;
}

/**
 * The routes of features for requests that only the active controller executes. The listener of a controller opens before its node has
 * parts, so no part can supply them.
 */
export interface FeatureCommandRoutes {
  /** Other brokers forward these requests. */
  fromClients(dependencies: AdminDependencies): AnyRoute[];
  /** Only the listener of a controller serves these. */
  fromBrokers(dependencies: AdminDependencies): AnyRoute[];
}

/** If the controller does not execute the command (ProposalError), returns `refusal` with a retriable error code. */
export async function orRefusal<Response>(
  work: Promise<Response>,
  refusal: (code: ErrorCode, message: string) => Response,
): Promise<Response> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof ProposalError)) throw error;
    return refusal(refusalCode[error.reason], error.message);
  }
}
