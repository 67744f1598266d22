// TakeRestorePoint (key 1071), version 0. An administrator asks for a restore point, and then asks until it is written.

import {
  takeRestorePointApi,
  takeRestorePointResponse,
} from '../../../../common/protocol/generated/take-restore-point.ts';
import { type AnyRoute, route } from '../../../server/route.ts';
import { type AdminDependencies, orRefusal } from '../../../server/api/admin-dependencies.ts';

export const takeRestorePointRoute = ({ controller }: Pick<AdminDependencies, 'controller'>): AnyRoute =>
  route(takeRestorePointApi, {
    guard: (guards) => guards.onCluster('Alter'),
    quota: { kind: 'request' },
    cost: { kind: 'plain' },
    handle: (request) =>
      orRefusal(controller.propose('takeRestorePoint', request), (errorCode, errorMessage) =>
        takeRestorePointResponse({ errorCode, errorMessage }),
      ),
    failure: (_, errorCode) => takeRestorePointResponse({ errorCode }),
  });
