/** Converts the storage of brokers. A broker of Caudal has one volume, which gets the size of all volumes of a JBOD. */
import { quantityOf } from '../../../operator/broker-cluster/quantity.ts';
import { type ConversionResult, present } from '../result.ts';
import { type SourceField, UnconvertibleError, type Values } from '../source-field.ts';
import { templateMarks } from './metadata.ts';

export interface ConvertedStorage {
  /** Size and class. */
  readonly volume: Values;
  /** The field `deleteClaim` of each persistent volume, also where it is absent. */
  readonly deleteClaims: readonly SourceField[];
}

const mebibyte = 2 ** 20;

function totalSize(sizes: readonly SourceField[]): unknown {
  if (sizes.length <= 1) return sizes[0]?.take();
  let bytes = 0;
  for (const size of sizes) {
    const amount = quantityOf(size.take());
    if (amount === undefined) throw new UnconvertibleError(size, 'must be a size such as 100Gi');
    bytes += amount;
  }
  const mebibytes = Math.ceil(bytes / mebibyte);
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

export function convertStorage(result: ConversionResult, storage: SourceField): ConvertedStorage {
  const isJbod = storage.at('type').choice(['persistent-claim', 'ephemeral', 'jbod']) === 'jbod';
  const volumes = isJbod ? storage.at('volumes').items() : [storage];
  const persistent: SourceField[] = [];
  const sizes: SourceField[] = [];
  for (const volume of volumes) {
    // With one volume, it does not matter which one has the metadata.
    for (const name of ['id', 'kraftMetadata']) volume.at(name).take();
    if (volume.at('type').choice(['persistent-claim', 'ephemeral']) === 'ephemeral') {
      result.note(volume.at('type'), 'became a persistent volume');
      sizes.push(volume.at('sizeLimit'));
    } else {
      persistent.push(volume);
      sizes.push(volume.at('size'));
    }
  }
  const classes = new Set(persistent.map((volume) => volume.at('class').text()));
  if (classes.size > 1)
    throw new UnconvertibleError(
      storage,
      'a broker has one volume, so give all volumes the class that it shall have',
    );
  if (volumes.length > 1) result.note(storage.at('volumes'), 'became one volume with the size of all');
  return {
    volume: present({ size: totalSize(sizes.filter(({ exists }) => exists)), className: [...classes][0] }),
    deleteClaims: persistent.map((volume) => volume.at('deleteClaim')),
  };
}

/** The annotation with which pvc-autoresizer expands a claim. Strimzi has no field for that. */
const resizerLimit = 'resize.topolvm.io/storage_limit';

/** Converts the labels and annotations of claims. The resizer loses its annotation, so that only one program expands a volume. */
export function convertClaimMarks(result: ConversionResult, metadata: SourceField): Values {
  const marks = templateMarks(metadata);
  const { [resizerLimit]: maxSize, ...annotations } = metadata.at('annotations').textMap();
  if ((quantityOf(maxSize) ?? 0) <= 0) return marks;
  result.note(
    metadata.at('annotations', resizerLimit),
    'became spec.storage.maxSize; raise it if a broker had several volumes',
  );
  return present({ ...marks, annotations, maxSize });
}
