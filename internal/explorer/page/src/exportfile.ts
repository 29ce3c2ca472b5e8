// The file format of exports and imports. Keys and values are JSON strings if they are text, and base64 otherwise.

import { formatKey, fromBase64, fromText, type Key, parentFolder, toBytes } from './keys';

// The page holds a folder in memory. The limits are the same in both directions, so every export can be imported.
export const maxFolderKeys = 100_000;
export const maxFileBytes = 128 << 20;

export type Entry = { key: Key; value: Key };
export type ImportFile = { prefix: Key; entries: Entry[]; masked: number; isPartial?: boolean };

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

function toText(bytes: Uint8Array) {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

function encodeField(name: string, bytes: Key) {
  const text = bytes.includes('\0') ? undefined : toText(toBytes(bytes));
  return text === undefined ? { [`${name}Base64`]: btoa(bytes) } : { [name]: text };
}

// encodeEntry returns one line of an export. A masked key has no value.
export const encodeEntry = (key: Key, value?: Key) =>
  JSON.stringify({
    ...encodeField('key', key),
    ...(value === undefined ? { masked: true } : encodeField('value', value)),
  });

export const encodeExport = (prefix: Key, revision: number, lines: string[]) =>
  `${JSON.stringify({ ...encodeField('prefix', prefix), revision }).slice(0, -1)},"keys":[\n${lines.join(',\n')}\n]}\n`;

type Fields = Record<string, unknown>;

function decodeField(fields: Fields, name: string, subject: string): Key {
  const { [name]: text, [`${name}Base64`]: encoded } = fields;
  if (typeof text === 'string' && encoded === undefined) return fromText(text);
  if (typeof encoded !== 'string' || text !== undefined)
    throw new Error(`${subject} needs either "${name}" or "${name}Base64", as a string.`);
  try {
    return fromBase64(encoded);
  } catch {
    throw new Error(`${subject} has a ${name} that is not valid base64.`);
  }
}

function parseJson(content: Uint8Array): Fields {
  const text = toText(content);
  if (text === undefined) throw new Error('The file is not text in UTF-8.');
  try {
    return JSON.parse(text.trimStart()) ?? {};
  } catch (reason) {
    throw new Error(`The file is incomplete, or is not JSON: ${(reason as Error).message}.`);
  }
}

// parseImport reads an export, or the output of `etcdctl get -w json`. It throws an Error that names the first defect.
export function parseImport(content: Uint8Array): ImportFile {
  const file = parseJson(content);
  // etcdctl omits empty values.
  const items = Array.isArray(file.kvs)
    ? file.kvs.map((kv) => ({ keyBase64: kv?.key, valueBase64: kv?.value ?? '' }))
    : file.keys;
  if (!Array.isArray(items)) throw new Error('The file has no list named "keys" or "kvs".');
  if (items.length > maxFolderKeys)
    throw new Error(`The file has more than ${maxFolderKeys.toLocaleString('en')} keys.`);
  const values = new Map<Key, Key>();
  for (const [i, item] of items.entries()) {
    const subject = `Entry ${i + 1}`;
    const key = decodeField(item ?? {}, 'key', subject);
    if (!key) throw new Error(`${subject} has an empty key.`);
    if (values.has(key)) throw new Error(`${subject} repeats the key ${formatKey(key.slice(0, 200))}.`);
    if (item.masked !== true) values.set(key, decodeField(item, 'value', subject));
  }
  const entries = Array.from(values, ([key, value]) => ({ key, value }));
  // The prefix is the exported folder, or else the deepest folder that contains all keys.
  let prefix =
    'prefix' in file || 'prefixBase64' in file
      ? decodeField(file, 'prefix', 'The file')
      : parentFolder(entries[0]?.key ?? '');
  prefix = prefix.slice(0, prefix.lastIndexOf('/') + 1);
  for (const { key } of entries) while (!key.startsWith(prefix)) prefix = parentFolder(prefix);
  return { prefix, entries, masked: items.length - entries.length, ...(file.more === true && { isPartial: true }) };
}
