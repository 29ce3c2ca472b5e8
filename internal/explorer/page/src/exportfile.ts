// The file format of exports and imports. Keys and values are JSON strings if they are text, and base64 otherwise.

import { formatKey, fromBase64, fromText, type Key, parentFolder, toBytes } from './keys';

// The page holds a folder in memory. The limits are the same in both directions, so every export can be imported.
export const maxFolderKeys = 100_000;
export const maxFileBytes = 128 << 20;

// maxEntryBytes is the size of a key and its value that fits into one request of etcd's client.
export const maxEntryBytes = (2 << 20) - 1024;
export const isImportable = (bytes: number) => bytes <= maxEntryBytes;

export type Entry = { key: Key; value: Key; leased?: boolean };
export type ImportFile = {
  prefix: Key;
  entries: Entry[];
  // masked counts the keys without a value, and oversized lists those above maxEntryBytes. Neither are in entries.
  masked: number;
  oversized: Key[];
  // isPartial is true if etcdctl stopped at its --limit.
  isPartial?: boolean;
  damagedLine?: number;
};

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

// encodeEntry returns one line of an export. A masked key has no value. U+FFFD is escaped, so that an import can
// tell it from a damaged character.
export const encodeEntry = (key: Key, value?: Key, leased?: boolean) =>
  JSON.stringify({
    ...encodeField('key', key),
    ...(value === undefined ? { masked: true } : encodeField('value', value)),
    leased,
  }).replaceAll('\ufffd', '\\ufffd');

export const encodeExport = (prefix: Key, revision: number, lines: string[]) =>
  `${JSON.stringify({ ...encodeField('prefix', prefix), revision }).slice(0, -1)},"keys":[\n${lines.join(',\n')}\n]}\n`;

type Fields = Record<string, unknown>;

// isFarTooLong judges a field without decoding it, which would block the tab.
const isFarTooLong = (fields: Fields, name: string) =>
  [fields[name], fields[`${name}Base64`]].some((text) => typeof text === 'string' && text.length > 2 * maxEntryBytes);

function decodeField(fields: Fields, name: string, subject: string): Key {
  const { [name]: text, [`${name}Base64`]: encoded } = fields;
  if (isFarTooLong(fields, name)) throw new Error(`${subject} has a ${name} that is too long for etcd.`);

  if (typeof text === 'string' && encoded === undefined) {
    if (/\p{Surrogate}/u.test(text)) throw new Error(`${subject} has a ${name} with half of a surrogate pair.`);
    return fromText(text);
  }

  if (typeof encoded !== 'string' || text !== undefined)
    throw new Error(`${subject} needs either "${name}" or "${name}Base64", as a string.`);
  try {
    return fromBase64(encoded);
  } catch {
    throw new Error(`${subject} has a ${name} that is not valid base64.`);
  }
}

type JsonLimits = { depth: number; elements: number };

// exceedsLimits measures JSON without parsing it, which takes far more memory than the text if the elements are short.
export function exceedsLimits(json: string, limits: JsonLimits): keyof JsonLimits | undefined {
  let depth = 0;
  let elements = 0;
  let isInString = false;

  for (let i = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '\\') i++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === ']' || character === '}') depth--;
    else if (character === '[' || character === '{' || character === ',') {
      if (character !== ',' && ++depth > limits.depth) return 'depth';
      if (++elements > limits.elements) return 'elements';
    }
  }
}

// Both formats have three levels. An entry of etcdctl has six fields.
const fileLimits = { depth: 10, elements: 10 * maxFolderKeys };

function parseJson(text: string): Fields {
  const exceeded = exceedsLimits(text, fileLimits);
  if (exceeded === 'depth') throw new Error('The file is nested too deeply to be an export.');
  if (exceeded)
    throw new Error(`The file has too many fields for an export of ${maxFolderKeys.toLocaleString('en')} keys.`);

  try {
    return JSON.parse(text) ?? {};
  } catch (reason) {
    throw new Error(`The file is incomplete, or is not JSON: ${(reason as Error).message}.`);
  }
}

// listItems returns the entries of either format, with the fields of an export.
function listItems(file: Fields): Fields[] {
  // etcdctl omits empty values.
  const items = Array.isArray(file.kvs)
    ? file.kvs.map((kv) => ({ keyBase64: kv?.key, valueBase64: kv?.value ?? '', leased: !!kv?.lease }))
    : file.keys;

  if (!Array.isArray(items)) throw new Error('The file has no list named "keys" or "kvs".');
  if (items.length > maxFolderKeys)
    throw new Error(`The file has more than ${maxFolderKeys.toLocaleString('en')} keys.`);
  return items.map((item) => item ?? {});
}

// findPrefix returns the exported folder, or else the deepest folder that contains all keys.
function findPrefix(file: Fields, entries: Entry[]) {
  const hasPrefix = 'prefix' in file || 'prefixBase64' in file;
  let common = hasPrefix ? decodeField(file, 'prefix', 'The file') : parentFolder(entries[0]?.key ?? '');

  for (const { key } of entries) {
    let length = 0;
    while (length < common.length && common[length] === key[length]) length++;
    common = common.slice(0, length);
  }
  return common.slice(0, common.lastIndexOf('/') + 1);
}

// findDamagedLine returns the number of the first line with U+FFFD, which stands for bytes in an unknown encoding.
function findDamagedLine(text: string) {
  const offset = text.indexOf('\ufffd');
  if (offset < 0) return undefined;

  let line = 1;
  for (let i = 0; i < offset; i++) if (text[i] === '\n') line++;
  return line;
}

// parseImport reads an export, or the output of `etcdctl get -w json`. It throws an Error that names the first defect.
export function parseImport(text: string): ImportFile {
  const file = parseJson(text);
  const keys = new Set<Key>();
  const entries: Entry[] = [];
  const oversized: Key[] = [];
  let masked = 0;

  for (const [i, item] of listItems(file).entries()) {
    const subject = `Entry ${i + 1}`;
    const key = decodeField(item, 'key', subject);
    if (!key) throw new Error(`${subject} has an empty key.`);
    if (item.masked === true) {
      masked++;
      continue;
    }
    if (keys.has(key)) throw new Error(`${subject} repeats the key ${formatKey(key.slice(0, 200))}.`);
    keys.add(key);

    const value = isFarTooLong(item, 'value') ? undefined : decodeField(item, 'value', subject);
    if (value !== undefined && isImportable(key.length + value.length))
      entries.push({ key, value, leased: item.leased === true || undefined });
    else oversized.push(key);
  }

  return {
    prefix: findPrefix(file, entries),
    entries,
    masked,
    oversized,
    isPartial: file.more === true || undefined,
    damagedLine: findDamagedLine(text),
  };
}

// readText decodes UTF-8, or the encoding that a byte order mark names. Blob.text() would ignore that of UTF-16.
const readText = (file: Blob) =>
  new Promise<string>((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as string);
    reader.onerror = () => reject(new Error(`The file cannot be read: ${reader.error?.message}`));
    reader.readAsText(file, 'utf-8');
  });

export async function readImport(file: Blob) {
  if (file.size > maxFileBytes) throw new Error(`The file is larger than ${maxFileBytes >> 20} MiB.`);
  return parseImport(await readText(file));
}
