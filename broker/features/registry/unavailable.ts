// The result of a request that the topic of the registry cannot serve now.

import type { RegistryState } from './rules/registry-state.ts';
import type { RegistryUnavailable } from './service/service-ports.ts';

export const unavailable = (message: string): RegistryUnavailable => ({ kind: 'unavailable', message });

export const isUnavailable = (result: RegistryState | RegistryUnavailable): result is RegistryUnavailable =>
  'message' in result;
