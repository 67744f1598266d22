/** The steps and the warnings for repairs and for losses of records. The log, the errors and the commands use the same words. */

/** `partition` is TOPIC-PARTITION. */
export const repairAdvice = (partition: string): string =>
  `stop the broker, and run \`caudal repair partition ${partition} --data-dir DATA\``;

export const readBackAdvice: string =
  'If their number does not fall, start the brokers that are down, and look for damage with `caudal topic verify TOPIC`. ' +
  'If no copy has those records intact, `caudal topic delete-records` gives them up. ' +
  'It also deletes all earlier records, and needs a topic with retention. ' +
  'If the new replica has lost its disk, move the partition back with `caudal topic move --no-wait`, and run `caudal topic elect-leader`.';

/** For an operation that removes records, and leaves no offset gap. */
export const reusedOffsetsWarning =
  'New records would get the lost offsets. A reader without a group, such as a Spark or Flink job, may skip them.';

/** For an operation that leaves an offset gap. */
export const gapLimitsWarning =
  'A reader without a group, such as a Spark or Flink job, can still skip records: if it is beyond the gap, or has passed a transaction whose abort is lost.';

export const restoreGapWarning: string = `${gapLimitsWarning} A partition that the restore lacks gets no gap if you add it again.`;
