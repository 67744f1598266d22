/** A sortable column of numbers. Decimal strings are sorted exactly. */
import type { Column } from '../../ui/table.tsx';

export const numberColumn = <R, V extends number | string>(
  title: string,
  valueOf: (row: R) => V | undefined,
  format: (value: NoInfer<V> | undefined) => string,
): Column<R> => ({
  id: title.toLowerCase().replaceAll(' ', '-'),
  title,
  numeric: true,
  cell: (row) => format(valueOf(row)),
  sort(row) {
    const value = valueOf(row);
    return typeof value === 'string' ? BigInt(value) : value;
  },
});
