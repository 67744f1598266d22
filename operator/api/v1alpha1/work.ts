/** `status.work` of a BrokerCluster. */
import { type Field, fields, int32, optional, set, text, word } from '../schema.ts';

export interface WorkStatus {
  readonly kind: 'Roll' | 'Grow' | 'Drain' | 'Replace';
  readonly since: string;
  readonly brokers: readonly number[];
  readonly waitsFor: string;
  readonly replicasLeft?: number;
  readonly megabytes?: number;
  readonly megabytesLeft?: number;
  readonly secondsLeft?: number;
}

export const waitsForLengthMax = 1024;

export const workStatus: Field<WorkStatus> = fields<WorkStatus>(
  {
    kind: word<WorkStatus['kind']>(['Roll', 'Grow', 'Drain', 'Replace'], {
      description:
        'Roll: brokers restart. Grow: brokers join. Drain: brokers leave. Replace: brokers get other volumes.',
    }),
    since: text({ description: 'When it began, in RFC 3339 format.', maxLength: 32 }),
    brokers: set(int32({ description: 'The id of a broker.' }), {
      description: 'The brokers that are not done yet.',
      maxItems: 1000,
    }),
    waitsFor: text({
      description: 'What the next step waits for. Empty if it runs.',
      maxLength: waitsForLengthMax,
    }),
    replicasLeft: optional(int32({ description: 'Replicas that must still leave these brokers.' })),
    megabytes: optional(int32({ description: 'The size of all replicas that move.' })),
    megabytesLeft: optional(int32({ description: 'The size of those that must still leave.' })),
    secondsLeft: optional(
      int32({ description: 'Remaining time, estimated when the last replica had moved.' }),
    ),
  },
  { description: 'The change of the brokers that runs. Absent if there is none.' },
);
