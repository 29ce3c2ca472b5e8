// Text forms of values.

import type { Value } from './api';
import type { Language } from './editor';
import { formatText, guessLanguage } from './format';
import { fromBase64, toBytes } from './keys';

export const detectLanguage = (value: Pick<Value, 'format' | 'kind' | 'text'>): Language =>
  value.kind && value.format !== 'encrypted'
    ? 'yaml'
    : value.format === 'json'
      ? 'json'
      : guessLanguage(value.text ?? '');

// hexDump formats bytes like `hexdump -C`, with half as many columns in a narrow window.
export function hexDump(bytes: string) {
  const columns = innerWidth < 700 ? 8 : 16;
  const lines: string[] = [];
  for (let offset = 0; offset < bytes.length; offset += columns) {
    const chunk = bytes.slice(offset, offset + columns);
    const codes = Array.from(chunk, (byte) => byte.charCodeAt(0).toString(16).padStart(2, '0'));
    lines.push(
      `${offset.toString(16).padStart(columns / 2, '0')}  ${codes.join(' ').padEnd(columns * 3)} ${chunk.replace(/[^ -~]/g, '.')}`,
    );
  }
  return lines.join('\n');
}

// displayText returns the text that represents a value in a diff.
export function displayText({ text, bytes, size, masked }: Value) {
  if (text !== undefined || !size) return text ?? '';
  if (bytes) return hexDump(fromBase64(bytes));
  return `(${size.toLocaleString('en')} bytes, ${masked ? 'masked' : 'too large to show'})`;
}

type Sides = [before?: Value, after?: Value];

const mapSides = (sides: Sides, toText: (value: Value) => string) => ({
  before: sides[0] ? toText(sides[0]) : '',
  after: sides[1] ? toText(sides[1]) : '',
});

// toStoredTexts returns the bytes of both sides of a diff: as text if both are text, and otherwise as hex dumps.
export function toStoredTexts(...sides: Sides) {
  const isText = sides.every((value) => !value?.bytes || ['text', 'json'].includes(value.format));
  return mapSides(sides, (value) => {
    if (!value.bytes) return displayText(value);
    const stored = fromBase64(value.bytes);
    return isText ? new TextDecoder('utf-8', { ignoreBOM: true }).decode(toBytes(stored)) : hexDump(stored);
  });
}

// toExactDiffTexts returns both sides of a diff. Decoded objects are compared as YAML, unless that hides the only
// difference.
export function toExactDiffTexts(...sides: Sides) {
  const isDecoded = sides.every((value) => !value || (value.kind && value.text));
  const decoded = mapSides(sides, displayText);
  const hidesDifference = decoded.before === decoded.after && sides[0]?.bytes !== sides[1]?.bytes;
  return isDecoded && !hidesDifference ? decoded : toStoredTexts(...sides);
}

// toDiffTexts is toExactDiffTexts for reading. It indents JSON, which programs often store in one line, unless that
// hides the only difference.
export function toDiffTexts(...sides: Sides) {
  const exact = toExactDiffTexts(...sides);
  if (sides.some((value) => value && value.format !== 'json')) return exact;

  const formatted = { before: formatText(exact.before, 'json'), after: formatText(exact.after, 'json') };
  return formatted.before === formatted.after ? exact : formatted;
}
