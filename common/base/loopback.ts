// Recognizes the names and addresses that only this machine can reach.

/** `host` is a name, or an IP address without brackets. */
export const isLoopback = (host: string): boolean =>
  /^(localhost|::1|(::ffff:)?127(\.\d{1,3}){3})$/i.test(host);
