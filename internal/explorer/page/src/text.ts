// Text forms of values, and the three-way merge of concurrent edits.

import { diff } from '@codemirror/merge';
import type { Value } from './api';
import type { Language } from './editor';
import { formatText, guessLanguage } from './format';
import { fromBase64 } from './keys';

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
export const displayText = (value: Value) => value.text ?? (value.bytes ? hexDump(fromBase64(value.bytes)) : '');

// toDiffTexts returns both sides of a read-only diff. It indents JSON, which programs often store in one line, unless
// that would hide the only difference.
export function toDiffTexts(...values: [before?: Value, after?: Value]) {
  const stored = values.map((value) => (value ? displayText(value) : ''));
  const isJson = values.every((value) => !value || (value.format === 'json' && !value.kind));
  const formatted = isJson ? stored.map((text) => formatText(text, 'json')) : stored;
  const [before, after] = formatted[0] === formatted[1] ? stored : formatted;
  return { before, after };
}

type Hunk = { from: number; to: number; lines: string[] };

// mergeThreeWay applies both edits to base. It returns undefined if they change the same or adjacent lines.
export function mergeThreeWay(base: string, remote: string, local: string): string | undefined {
  const lineCodes = new Map<string, string>();
  // Each line becomes one character, so that whole lines are compared.
  const encodeLines = (text: string) =>
    text
      .split('\n')
      .map((line) => {
        if (!lineCodes.has(line)) lineCodes.set(line, String.fromCharCode(lineCodes.size + 1));
        return lineCodes.get(line)!;
      })
      .join('');
  const diffHunks = (text: string): Hunk[] =>
    diff(encodeLines(base), encodeLines(text)).map(({ fromA, toA, fromB, toB }) => ({
      from: fromA,
      to: toA,
      lines: text.split('\n').slice(fromB, toB),
    }));
  const [remoteHunks, localHunks] = [diffHunks(remote), diffHunks(local)];
  const hasConflict = remoteHunks.some((a) => localHunks.some((b) => a.from <= b.to && b.from <= a.to));
  if (hasConflict || lineCodes.size > 0xd000) return undefined;
  const lines = base.split('\n');
  for (const { from, to, lines: replacement } of [...remoteHunks, ...localHunks].sort((a, b) => b.from - a.from))
    lines.splice(from, to - from, ...replacement);
  return lines.join('\n');
}
