/** Asks the brokers whether their cluster has come from a restore point. The status of the BrokerCluster shows that only after a while. */
import type { Cluster } from '../../client/cluster.ts';
import { ApiError, UnsupportedApiError } from '../../client/errors.ts';
import { errorCode } from '../../common/protocol/error-codes.ts';
import {
  takeRestorePointApi,
  takeRestorePointRequest,
} from '../../common/protocol/generated/take-restore-point.ts';

/** False with older brokers. It asks for no point. */
export async function wasRestored(kafka: Cluster): Promise<boolean> {
  try {
    return await kafka.retry(async () => {
      const response = await kafka.askAdmin(takeRestorePointApi, takeRestorePointRequest({ asks: false }));
      // A cluster without a bucket answers INVALID_REQUEST, and still has the field.
      if (response.errorCode !== errorCode.NONE && response.errorCode !== errorCode.INVALID_REQUEST)
        throw new ApiError(response.errorCode, 'the cluster', response.errorMessage);
      return response.wasRestored;
    });
  } catch (error) {
    if (error instanceof UnsupportedApiError) return false;
    throw error;
  }
}
