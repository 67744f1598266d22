// The parts of node-forge that Node lacks: ASN.1 and the cipher RC2. The main file of the package would also load its own TLS, SSH and RSA.

import type * as Forge from 'node-forge';
// @ts-expect-error Only the main file has types.
import parts from 'node-forge/lib/forge.js';
// Each of these adds itself to `parts`.
import 'node-forge/lib/asn1.js';
import 'node-forge/lib/rc2.js';

export const forge = parts as Pick<typeof Forge, 'asn1' | 'rc2' | 'util'>;
