/** Turns the schema registry on in a simulation. Other simulations do not import this file, and so do not load the registry. */
// A simulation does not wait for files, so the code of the registry must be there before a broker starts.
import '../../../broker/features/registry/running-registry.ts';
import '../../../broker/features/validation/routes/produce-validation.ts';
import '../../../broker/features/validation/schema-use.ts';
import '../../../broker/features/mirror/rules/cut/replaced-schemas.ts';

/** A setting for `startBroker`. Nothing listens on its port: a story calls `broker.registry.handle`. */
export const withRegistry = 'caudal.registry.listener=127.0.0.1:8081';
