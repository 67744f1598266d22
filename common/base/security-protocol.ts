// The security of a listener, or of the connections to one: Kafka's four protocols, and the settings that belong to them.

/** The index is the code in registrations. */
export const securityProtocols = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

export type SecurityProtocol = (typeof securityProtocols)[number];

/** Ignores upper and lower case. Returns undefined for any other text. */
export const parseSecurityProtocol = (text: string): SecurityProtocol | undefined =>
  securityProtocols.find((protocol) => protocol === text.trim().toUpperCase());

export const usesTls = (protocol: SecurityProtocol): boolean => protocol.endsWith('SSL');

export const usesSasl = (protocol: SecurityProtocol): boolean => protocol.startsWith('SASL');

/** Values by Kafka's names, such as `ssl.keystore.location`. It has only values that were given, no defaults. */
export type SecuritySettings = ReadonlyMap<string, string>;

export interface ListenerSecurity {
  readonly protocol: SecurityProtocol;
  /** The current settings. It returns the same object until a dynamic configuration changes. */
  readonly settings: () => SecuritySettings;
}

/** `ssl.transition`: with `accept` and `connect`, a TLS listener also takes plaintext. With `accept`, nodes still connect without TLS. */
export const transitionOf = (settings: SecuritySettings): string =>
  settings.get('ssl.transition')?.trim() ?? 'off';
