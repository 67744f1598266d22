/** The security of a BrokerCluster as a whole. Each listener has its own encryption and authentication. */
import { type Field, fields, flag, optional, text, word } from '../schema.ts';

/** The steps by which a running cluster gets TLS between its brokers. Brokers work together if they differ by one step at most. */
export const nodeTlsSteps = ['Offered', 'Used', 'Required'] as const;
export type NodeTls = (typeof nodeTlsSteps)[number];

export interface SecurityStatus {
  readonly nodeTls?: NodeTls;
  readonly authorization: boolean;
  readonly trustedCertificates: string;
  readonly authority: string;
  readonly replacement?: 'Trusting' | 'Signing';
}

export const securityStatus: Field<SecurityStatus> = fields<SecurityStatus>(
  {
    nodeTls: optional(
      word(nodeTlsSteps, {
        description:
          'TLS between the brokers, as far as all of them have come. Offered: they accept it. Used: they connect with it. Required: they accept nothing else.',
      }),
    ),
    authorization: flag({ description: 'Whether all brokers enforce access rules.' }),
    trustedCertificates: text({
      description: 'The authorities that clients must trust, in PEM. Empty if a public issuer names none.',
      maxLength: 65_536,
    }),
    authority: text({ description: 'Fingerprint of the authority that signs the certificates of clients.' }),
    replacement: optional(
      word(['Trusting', 'Signing'], {
        description:
          'The phase of a replacement of the authorities. Trusting: the old ones sign, and the new ones are trusted too. Signing: the new ones sign, and the old ones are still trusted.',
      }),
    ),
  },
  { description: 'The state of encryption and authorization. Omitted if the cluster has neither.' },
);
