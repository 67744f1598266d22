/** Names the steps for a partition that its broker cannot open, and for a read-back that does not end. The log, the errors and the status use the same words. */

/** `partition` is TOPIC-PARTITION. */
export const repairAdvice = (partition: string): string =>
  `stop the broker, and run \`caudal repair partition ${partition} --data-dir DATA\``;

export const readBackAdvice: string =
  'If their number does not fall, start the brokers that are down, and look for damage with `caudal topic verify TOPIC`. ' +
  'If no copy has those records intact, `caudal topic delete-records` gives them up. ' +
  'It also deletes all earlier records, and needs a topic with retention. ' +
  'If the new replica has lost its disk, move the partition back with `caudal topic move --no-wait`, and run `caudal topic elect-leader`.';
