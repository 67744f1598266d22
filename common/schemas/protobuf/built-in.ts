/** The files that a Protobuf schema may import without a reference, because Confluent's registry has them built in. */
import protobuf, { type IEnum, type IMapField, type INamespace, type IType } from 'protobufjs';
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

const metaOptions = ['File', 'Message', 'Field', 'Enum', 'EnumValue'].map((kind) => {
  const name = kind === 'EnumValue' ? 'enum_value' : kind.toLowerCase();
  return `extend google.protobuf.${kind}Options { Meta ${name}_meta = 1088; }`;
});

const otherFiles: Readonly<Record<string, string>> = {
  'confluent/meta.proto': `package confluent; import "google/protobuf/descriptor.proto";
    ${message('Meta', 'string doc, map<string,string> params, repeated string tags, repeated Rule rules')}
    ${message('Rule', 'string name, string doc, string expr, string sql')} ${metaOptions.join(' ')}`,
  'confluent/type/decimal.proto': `package confluent.type; ${message('Decimal', 'bytes value, uint32 precision, int32 scale')}`,
  'confluent/type/variant.proto': `package confluent.type; ${message('Variant', 'bytes metadata, bytes value')}`,
  // Confluent's clients for Python and Go have compiled the files under these paths.
  'confluent/types/decimal.proto': 'import public "confluent/type/decimal.proto";',
  'confluent/types/variant.proto': 'import public "confluent/type/variant.proto";',
  'google/protobuf/json_enumvalue_options.proto': `package pb.enumvalue; import "google/protobuf/descriptor.proto";
    ${message('JsonEnumValueOptions', 'optional string string')}
    extend google.protobuf.EnumValueOptions { JsonEnumValueOptions json = 998; }`,
};

const largeFiles: ReadonlyMap<string, unknown> = new Map(
  Object.entries({ api, descriptor, source_context: sourceContext, type }).map(([name, json]) => [
    `google/protobuf/${name}.proto`,
    json,
  ]),
);

type JsonTypes = NonNullable<INamespace['nested']>;

/** Returns the types of a file of google/protobuf that protobufjs has. Some files repeat the types that they import. */
export function wellKnownJson(path: string): JsonTypes | undefined {
  if (!path.startsWith('google/protobuf/')) return undefined;
  const file = protobuf.common.get(path) ?? (largeFiles.get(path) as INamespace | undefined);
  const google = file?.nested?.['google'] as INamespace | undefined;
  return (google?.nested?.['protobuf'] as INamespace | undefined)?.nested;
}

const wellKnownImports: Readonly<Record<string, readonly string[]>> = {
  'google/protobuf/api.proto': ['google/protobuf/source_context.proto', 'google/protobuf/type.proto'],
  'google/protobuf/type.proto': ['google/protobuf/any.proto', 'google/protobuf/source_context.proto'],
};

/** Prints the names, numbers and types of a message or an enum. The linker needs nothing else of a built-in file. */
function textOfJson([name, json]: readonly [string, unknown]): string {
  const { values, fields = {}, nested = {}, extensions = [] } = json as Partial<IType & IEnum>;
  if (values !== undefined) {
    const lines = Object.entries(values).map(([value, number]) => `${value} = ${number};`);
    return `enum ${name} { ${lines.join(' ')} }`;
  }
  const fieldLines = Object.entries(fields).map(([key, field]) => {
    const { keyType, protoName = key } = field as Partial<IMapField> & { protoName?: string };
    const head =
      keyType === undefined ? `${field.rule ?? 'optional'} ${field.type}` : `map<${keyType}, ${field.type}>`;
    return `${head} ${protoName} = ${field.id};`;
  });
  const rangeLines = extensions.map((range) => `extensions ${range[0]} to ${range[1]};`);
  return `message ${name} { ${[...fieldLines, ...rangeLines, ...Object.entries(nested).map(textOfJson)].join(' ')} }`;
}

export function builtInText(path: string): string | undefined {
  if (Object.hasOwn(otherFiles, path)) return `syntax = "proto3"; ${otherFiles[path]}`;
  const name = /^google\/type\/(\w+)\.proto$/.exec(path)?.[1] ?? '';
  if (Object.hasOwn(googleTypes, name)) return `syntax = "proto3"; package google.type; ${googleTypes[name]}`;
  const types = wellKnownJson(path);
  if (types === undefined) return undefined;
  const imports = wellKnownImports[path] ?? [];
  const imported = new Set(imports.flatMap((other) => Object.keys(wellKnownJson(other)!)));
  const own = Object.entries(types).filter(([typeName]) => !imported.has(typeName));
  return [
    'package google.protobuf;',
    ...imports.map((other) => `import "${other}";`),
    ...own.map(textOfJson),
  ].join(' ');
}

/** Tells whether a schema can import the file without a reference. */
export const isBuiltInImport = (path: string): boolean => builtInText(path) !== undefined;
