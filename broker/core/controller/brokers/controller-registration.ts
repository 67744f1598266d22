// ControllerRegistration (KIP-919): each controller tells the cluster its addresses and the features that it supports, at each start of its
// process. UnregisterController (KIP-1312) removes one that will not return: otherwise, its features would limit those of the cluster.

import type { Decision } from '../../../../common/base/machine.ts';
import type { ErrorName } from '../../../../common/protocol/error-codes.ts';
import type { ControllerRegistrationRequest } from '../../../../common/protocol/generated/controller-registration.ts';
import { registerControllerRecord } from '../../../../common/protocol/generated/record/register-controller-record.ts';
import { unregisterControllerRecord } from '../../../../common/protocol/generated/record/unregister-controller-record.ts';
import type { UnregisterControllerRequest } from '../../../../common/protocol/generated/unregister-controller.ts';
import { controllerIn } from '../../metadata/keyed-records.ts';
import type { MetadataRecord } from '../../metadata/metadata-record.ts';
import { apiError, noError, type ApiError } from '../api-error.ts';
import type { ControllerView } from '../controller-view.ts';

export function decideControllerRegistration(
  _view: ControllerView,
  { listeners: endPoints, ...request }: ControllerRegistrationRequest,
): Decision<MetadataRecord, ApiError> {
  const value = registerControllerRecord({ ...request, endPoints });
  return { records: [{ type: 'RegisterControllerRecord', value }], response: noError };
}

export function decideControllerRemoval(
  { image, nodeId }: ControllerView,
  { controllerId }: UnregisterControllerRequest,
): Decision<MetadataRecord, ApiError> {
  const refuse = (name: ErrorName, message: string): Decision<MetadataRecord, ApiError> => ({
    records: [],
    response: apiError(name, message),
  });
  if (controllerId === nodeId)
    return refuse('INVALID_REQUEST', 'Controller cannot unregister itself while it is active.');
  if (controllerIn(image.keyed, controllerId) === undefined)
    return refuse(
      'CONTROLLER_ID_NOT_REGISTERED',
      `Controller ID ${controllerId} is not currently registered.`,
    );
  const value = unregisterControllerRecord({ controllerId });
  return { records: [{ type: 'UnregisterControllerRecord', value }], response: noError };
}
