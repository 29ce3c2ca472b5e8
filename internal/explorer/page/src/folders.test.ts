// Tests of the export format, of batching and of formatting. units.test.ts runs them.

import { encodeEntry, encodeExport, parseImport } from './exportfile';
import { findBrokenJson, formatText, guessLanguage } from './format';
import { toBatches } from './writes';

function importError(text: string) {
  try {
    parseImport(text);
  } catch (reason) {
    return (reason as Error).message;
  }
}

export function testFolders(assertEqual: (description: string, got: unknown, want: unknown) => void) {
  const entries = [
    '',
    '\0',
    '\xff',
    '\xef\xbb\xbfa',
    '\xed\xa0\x80',
    '\xef\xbf\xbd',
    '[[[[[[[[[[[\\',
    '\xc3\xa4\r\n"\\',
  ].map((value) => ({
    key: `a/b/${value}`,
    value,
  }));
  const file = encodeExport('a/', 7, [
    ...entries.map(({ key, value }) => encodeEntry(key, value)),
    encodeEntry('a/secret'),
  ]);
  assertEqual('an export keeps all bytes', parseImport(file), { prefix: 'a/', entries, masked: 1, oversized: [] });
  assertEqual('etcdctl', parseImport('{"kvs":[{"key":"YS9i"}]}'), {
    prefix: 'a/',
    entries: [{ key: 'a/b', value: '' }],
    masked: 0,
    oversized: [],
  });
  const parseEntries = (...lines: string[]) => parseImport(encodeExport('', 7, lines));
  assertEqual('an export marks leases', parseEntries(encodeEntry('a', '', true)).entries[0].leased, true);
  assertEqual('an oversized value', parseEntries(encodeEntry('a', 'v'.repeat(3 << 20))).oversized, ['a']);
  assertEqual('a damaged character', parseEntries('{"key":"a","value":"\ufffd"}').damagedLine, 2);
  for (const [text, want] of [
    [file.slice(0, -3), 'incomplete'],
    ['', 'incomplete'],
    ['null', 'no list'],
    ['['.repeat(11) + ']'.repeat(11), 'nested too deeply'],
    [`[${'[],'.repeat(1e6)}0]`, 'too many fields'],
    ['{"keys":[{"key":"a","value":"\\ud83d"}]}', 'surrogate'],
    ['[]', 'no list'],
    ['{"keys":[null]}', 'Entry 1 needs either "key"'],
    ['{"keys":[{"key":"a"}]}', 'Entry 1 needs either "value"'],
    ['{"keys":[{"key":"a","value":1}]}', 'as a string'],
    ['{"keys":[{"key":"","value":""}]}', 'empty key'],
    ['{"keys":[{"key":"a","value":""},{"keyBase64":"YQ==","value":""}]}', 'Entry 2 repeats the key a'],
    ['{"kvs":[{"key":"YQ==","value":"!"}]}', 'not valid base64'],
  ])
    assertEqual(`${text} gives ${importError(text)}`, importError(text)?.includes(want), true);

  const batchLengths = (sizes: number[]) =>
    toBatches(sizes.map((size) => ({ write: { key: 'a' }, size }))).map(({ length }) => length);
  assertEqual('batches by count', batchLengths(Array(129).fill(1)), [128, 1]);
  assertEqual('batches by size', batchLengths([1.2e6, 6e5, 1, 6e5]), [1, 2, 1]);

  for (const [text, want = text] of [
    [
      '{"b":12345678901234567890,"1":[1.0,{}],"b":"\\",{"}',
      '{\n  "b": 12345678901234567890,\n  "1": [\n    1.0,\n    {}\n  ],\n  "b": "\\",{"\n}',
    ],
    [
      '# note\na:\n      b:   010 # why\n      c: "no"\n---\nd: 1e3',
      '# note\na:\n  b: 010 # why\n  c: "no"\n---\nd: 1e3\n',
    ],
    ['{"a":1,}'],
    ['a:   [1'],
    ['plain   text'],
    ['['.repeat(5000) + ']'.repeat(5000)],
  ])
    assertEqual('formatting', formatText(text, guessLanguage(text)), want);
  for (const text of ['{"a":1,}', '{a: 1}', '[1, 2', '["a"']) assertEqual(text, !!findBrokenJson(text, false), true);
  for (const text of ['{}', '[section]', '[::1]:80', '{{ .Name }}', 'a: 1'])
    assertEqual(text, findBrokenJson(text, false), undefined);
  assertEqual('JSON without its first brace', !!findBrokenJson('"a": 1}', true), true);
}
