/** The optional second argument of a Node driver, converted to the options of each client. */
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import type { ClientSecurity } from '../../client-security.ts';

const security: Partial<ClientSecurity> = JSON.parse(process.argv[3] ?? '{}') as Partial<ClientSecurity>;

const {
  authorityFile,
  certificateFile,
  keyFile,
  mechanism,
  username = '',
  password = '',
  token = '',
} = security;

const tls: ConnectionOptions | undefined =
  authorityFile === undefined
    ? undefined
    : {
        ca: readFileSync(authorityFile),
        ...(keyFile &&
          certificateFile && { key: readFileSync(keyFile), cert: readFileSync(certificateFile) }),
      };

export const platformaticSecurity: object = {
  ...(tls && { tls }),
  ...(mechanism && {
    sasl: mechanism === 'OAUTHBEARER' ? { mechanism, token } : { mechanism, username, password },
  }),
};

export const kafkajsSecurity: object = {
  ...(tls && { ssl: tls }),
  ...(mechanism && {
    sasl: { mechanism, username, password, oauthBearerProvider: () => Promise.resolve({ value: token }) },
  }),
};
