/** The version of the command equals the version of the release. */
import { version as release } from '../common/base/version.ts';

export const version: string = release;
