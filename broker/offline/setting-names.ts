// Lets commands check the name of a broker setting. The API of a broker stores unknown names without a complaint, as Kafka's does.

import { brokerConfigDefinition } from '../core/config/config-tables.ts';
import { brokerConfigProblem } from '../core/config/config-validation.ts';

/** Undefined for a name that this release knows. The message suggests the most similar name, if there is one. */
export const brokerSettingNameProblem = (name: string): string | undefined =>
  brokerConfigDefinition(name) === undefined ? brokerConfigProblem(name, '') : undefined;
