/**
 * Builds request frames, including invalid ones. The codec encodes the body; all other fields can be overridden. A frame is a
 * length of four bytes, the header and the body.
 */
import { writeRequestHeader } from '../../../common/protocol/frame.ts';
import type { Api } from '../../../common/protocol/schema.ts';
import { Writer } from '../../../common/protocol/writer.ts';

export interface FrameFields {
  /** Overrides the length field. */
  readonly length?: number;
  readonly apiKey?: number;
  readonly apiVersion?: number;
  readonly correlationId?: number;
  readonly clientId?: string | null;
}

/** Encodes the body of a request. */
export function requestBody<Request>(
  api: Pick<Api<Request, unknown>, 'writeRequest'>,
  version: number,
  request: Request,
): Uint8Array {
  const writer = new Writer();
  api.writeRequest(writer, request, version);
  return writer.toBytes();
}

/** Builds a frame for `api` in `version` with `body`. `fields` overrides header fields. */
export function requestFrame(
  api: Pick<Api<unknown, unknown>, 'key' | 'flexibleVersion'>,
  version: number,
  body: Uint8Array,
  fields: FrameFields = {},
): Uint8Array {
  const writer = new Writer();
  const header = {
    apiKey: fields.apiKey ?? api.key,
    apiVersion: fields.apiVersion ?? version,
    correlationId: fields.correlationId ?? 0,
    clientId: fields.clientId === undefined ? 'wire' : fields.clientId,
  };
  writeRequestHeader(writer, header, version >= api.flexibleVersion);
  writer.raw(body);
  return withLength(writer.toBytes(), fields.length);
}

/** Adds a length field before `bytes`: the real length, unless another one is given. */
export function withLength(bytes: Uint8Array, length: number = bytes.length): Uint8Array {
  const frame = new Uint8Array(4 + bytes.length);
  new DataView(frame.buffer).setInt32(0, length);
  frame.set(bytes, 4);
  return frame;
}
