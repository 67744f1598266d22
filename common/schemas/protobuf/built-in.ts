/** The files that a Protobuf schema may import without a reference, because Confluent's registry has them built in. */
import protobuf, { type INamespace } from 'protobufjs';
import api from 'protobufjs/google/protobuf/api.json' with { type: 'json' };
import descriptor from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' };
import sourceContext from 'protobufjs/google/protobuf/source_context.json' with { type: 'json' };
import type from 'protobufjs/google/protobuf/type.json' with { type: 'json' };

/** Fields are `type name`, numbered from 1. */
const message = (name: string, fields: string): string =>
  `message ${name} { ${fields
    .split(', ')
    .map((field, at) => `${field} = ${at + 1};`)
    .join(' ')} }`;

const enumeration = (name: string, values: string): string =>
  `enum ${name} { ${values
    .split(' ')
    .map((value, at) => `${value} = ${at};`)
    .join(' ')} }`;

const time = 'int32 hours, int32 minutes, int32 seconds, int32 nanos';
const date = 'int32 year, int32 month, int32 day';

const googleTypes: Readonly<Record<string, string>> = {
  calendar_period: enumeration(
    'CalendarPeriod',
    'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
  ),
  color: `import "google/protobuf/wrappers.proto"; ${message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha')}`,
  date: message('Date', date),
  datetime: `import "google/protobuf/duration.proto";
    ${message('DateTime', `${date}, ${time}, google.protobuf.Duration utc_offset, TimeZone time_zone`)}
    ${message('TimeZone', 'string id, string version')}`,
  dayofweek: enumeration(
    'DayOfWeek',
    'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
  ),
  decimal: message('Decimal', 'string value'),
  expr: message('Expr', 'string expression, string title, string description, string location'),
  fraction: message('Fraction', 'int64 numerator, int64 denominator'),
  interval: `import "google/protobuf/timestamp.proto";
    ${message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time')}`,
  latlng: message('LatLng', 'double latitude, double longitude'),
  money: message('Money', 'string currency_code, int64 units, int32 nanos'),
  month: enumeration(
    'Month',
    'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
  ),
  phone_number: `message PhoneNumber { ${message('ShortCode', 'string region_code, string number')}
    oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }`,
  postal_address: message(
    'PostalAddress',
    'int32 revision, string region_code, string language_code, string postal_code, string sorting_code, string administrative_area, string locality, string sublocality, repeated string address_lines, repeated string recipients, string organization',
  ),
  quaternion: message('Quaternion', 'double x, double y, double z, double w'),
  timeofday: message('TimeOfDay', time),
};

const confluentTypes: Readonly<Record<string, string>> = {
  decimal: message('Decimal', 'bytes value, uint32 precision, int32 scale'),
  variant: message('Variant', 'bytes metadata, bytes value'),
};

const largeFiles: ReadonlyMap<string, unknown> = new Map(
  Object.entries({ api, descriptor, source_context: sourceContext, type }).map(([name, json]) => [
    `google/protobuf/${name}.proto`,
    json,
  ]),
);

/** Returns the text of a file, or its parsed form. `confluent/meta.proto` has only options, which no codec needs. */
export function builtInFile(path: string): string | INamespace | undefined {
  const own = /^confluent\/types?\/(\w+)\.proto$/.exec(path)?.[1] ?? '';
  if (Object.hasOwn(confluentTypes, own))
    return `syntax = "proto3"; package confluent.type; ${confluentTypes[own]}`;
  const name = /^google\/type\/(\w+)\.proto$/.exec(path)?.[1] ?? '';
  if (Object.hasOwn(googleTypes, name)) return `syntax = "proto3"; package google.type; ${googleTypes[name]}`;
  if (!path.startsWith('google/protobuf/')) return undefined;
  return protobuf.common.get(path) ?? (largeFiles.get(path) as INamespace | undefined);
}

/** Tells whether a schema can import the file without a reference. */
export const isBuiltInImport = (path: string): boolean =>
  path === 'confluent/meta.proto' || builtInFile(path) !== undefined;
