// Tells which client software gets the built-in subscription.
//
// That subscription is on by default, so it must not trigger a bug in a client. Earlier versions have such bugs:
//
// - librdkafka from 2.5.0 to 2.10.0 reads past the end of the requested names. If no metric matches then, it loses its connection at
//   each push, and 2.5.0 aborts the process.
// - A Java consumer may wait 30 seconds for its last push when it closes (KAFKA-17731). Version 3.9.1 has the fix.

const javaMin = [3, 9, 1];
const librdkafkaMin = [2, 10, 1];

/** These report the version of librdkafka as their own. Other bindings append it, as in `1.4.0-librdkafka-2.11.0`. */
const versionedAsLibrdkafka = /^(librdkafka|confluent-kafka-(go|dotnet))$/;

function isAtLeast(version: string | undefined, min: readonly number[]): boolean {
  const numbers = /^v?(\d+)\.(\d+)\.(\d+)/.exec(version ?? '')?.slice(1);
  if (numbers === undefined) return false;
  const difference = min.map((part, at) => Number(numbers[at]) - part).find((one) => one !== 0);
  return difference === undefined || difference > 0;
}

export function getsBuiltInSubscription(name: string, version: string): boolean {
  if (name === 'apache-kafka-java') return isAtLeast(asApacheVersion(version), javaMin);
  const appended = /rdkafka-(.*)/.exec(version)?.[1];
  return isAtLeast(appended ?? (versionedAsLibrdkafka.test(name) ? version : undefined), librdkafkaMin);
}

/** Confluent's builds, such as `7.9.1-ccs`, count four major versions ahead of Apache Kafka. */
const asApacheVersion = (version: string): string =>
  /-(ccs|ce)$/.test(version) ? version.replace(/^\d+/, (major) => String(Number(major) - 4)) : version;
