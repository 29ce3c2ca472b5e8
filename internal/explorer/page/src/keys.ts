// A Key holds arbitrary bytes, one per character, so that keys concatenate, compare and sort as in etcd.
export type Key = string;

export const fromBase64 = (text: string): Key => atob(text.replaceAll('-', '+').replaceAll('_', '/'));

export const toBase64 = (key: Key) => btoa(key).replaceAll('+', '-').replaceAll('/', '_').replace(/=+$/, '');

export const toBytes = (key: Key) => Uint8Array.from(key, (byte) => byte.charCodeAt(0));

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function fromText(text: string): Key {
  const bytes = encoder.encode(text);
  const parts: string[] = [];
  for (let offset = 0; offset < bytes.length; offset += 8192)
    parts.push(String.fromCharCode(...bytes.subarray(offset, offset + 8192)));
  return parts.join('');
}

// utf8Sequence matches ASCII, valid UTF-8 sequences of two, three and four bytes, or else a single invalid byte.
const utf8Sequence = new RegExp(
  [
    '[\\x00-\\x7f]+',
    '[\\xc2-\\xdf][\\x80-\\xbf]',
    '\\xe0[\\xa0-\\xbf][\\x80-\\xbf]',
    '\\xed[\\x80-\\x9f][\\x80-\\xbf]',
    '[\\xe1-\\xec\\xee\\xef][\\x80-\\xbf]{2}',
    '\\xf0[\\x90-\\xbf][\\x80-\\xbf]{2}',
    '\\xf4[\\x80-\\x8f][\\x80-\\xbf]{2}',
    '[\\xf1-\\xf3][\\x80-\\xbf]{3}',
    '[\\x80-\\xff]',
  ].join('|'),
  'g',
);

// needsEscape matches the backslash, and characters that are invisible or reorder text: controls, format
// characters and unusual spaces.
const needsEscape = /[\p{C}\p{Zl}\p{Zp}]|(?! )\p{Zs}|\\/gu;

const toHex = (byte: number) => byte.toString(16).padStart(2, '0');

// formatKey escapes a key so that every byte is visible. parseKey is its inverse.
export const formatKey = (key: Key) =>
  key.replace(utf8Sequence, (sequence) =>
    sequence.length === 1 && sequence > '\x7f'
      ? `\\x${toHex(sequence.charCodeAt(0))}`
      : decoder.decode(toBytes(sequence)).replace(needsEscape, escapeCharacter),
  );

function escapeCharacter(character: string) {
  const code = character.codePointAt(0)!;
  if (character === '\\') return '\\\\';
  return code < 0x80 ? `\\x${toHex(code)}` : `\\u{${code.toString(16)}}`;
}

const escapeSequence = /\\(?:x([0-9a-f]{2})|u\{([0-9a-f]{1,5}|10[0-9a-f]{4})\}|\\)/gi;

// parseKey converts user input, which may contain the escapes of formatKey, to a Key.
export function parseKey(text: string): Key {
  let key = '';
  let offset = 0;
  for (const match of text.matchAll(escapeSequence)) {
    const [sequence, byte, codePoint] = match;
    key += fromText(text.slice(offset, match.index));
    key += byte
      ? String.fromCharCode(parseInt(byte, 16))
      : fromText(codePoint ? String.fromCodePoint(parseInt(codePoint, 16)) : '\\');
    offset = match.index + sequence.length;
  }
  return key + fromText(text.slice(offset));
}

// parentFolder returns the folder that contains a key or folder, with its separator. It is empty at the root.
export const parentFolder = (key: Key) => key.slice(0, key.slice(0, -1).lastIndexOf('/') + 1);
