// Reads `caudal.forward.writes`, for the broker and for its clients. The gate of Produce needs the answer before the table of a
// mirror's settings is loaded.

/** Like each boolean setting, it may have any case, and spaces around it. The default is false. */
export const isForwardingOn = (settings: ReadonlyMap<string, string | null>): boolean =>
  settings.get('caudal.forward.writes')?.trim().toLowerCase() === 'true';
