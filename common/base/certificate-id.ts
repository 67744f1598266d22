// Client certificates that can be revoked. Such a certificate has an id, in a URI among its alternative names. It is valid only while a
// setting in the metadata lists this id. The list has the valid ids, not the revoked ones, so it does not grow over time.

export const certificateIdsConfig = 'ssl.client.certificate.ids';

const prefix = 'urn:caudal:certificate-id:';

export const certificateUri = (id: string): string => prefix + id;

/** `alternativeNames` has the form of OpenSSL, such as `DNS:a, URI:b`. */
export const certificateIdIn = (alternativeNames: string): string | undefined =>
  alternativeNames
    .split(', ')
    .find((name) => name.startsWith(`URI:${prefix}`))
    ?.slice(`URI:${prefix}`.length);
