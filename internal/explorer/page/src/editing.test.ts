// Tests of the editor's line ends, and of the merge. The random cases are the same in each run.

import { history, insertNewlineAndIndent, redo, undo } from '@codemirror/commands';
import { EditorState, Transaction, type TransactionSpec } from '@codemirror/state';
import { keepLineEnds, readText, replaceText, withLineEndsOf } from './lineends';
import { mergeThreeWay } from './merge';

type AssertEqual = (description: string, got: unknown, want: unknown) => void;

// randomInt is the generator of Park and Miller.
let seed = 1;
function randomInt(limit: number) {
  seed = (seed * 48271) % 0x7fffffff;
  return seed % limit;
}
const randomItem = <T>(items: T[]) => items[randomInt(items.length)];
const randomArray = <T>(maxLength: number, create: () => T) => Array.from({ length: randomInt(maxLength + 1) }, create);

export function testEditing(assertEqual: AssertEqual) {
  testLineEnds(assertEqual);
  testLineMerge(assertEqual);
  testJsonMerge(assertEqual);
}

function openEditor(text: string) {
  const { doc, extension } = keepLineEnds(text);
  const editor = {
    state: EditorState.create({ doc, extensions: [extension, history()] }),
    dispatch(change: Transaction | TransactionSpec) {
      editor.state = (change instanceof Transaction ? change : editor.state.update(change)).state;
    },
  };
  return editor;
}

function testLineEnds(assertEqual: AssertEqual) {
  for (const [text, position, insert, want] of [
    ['a\r\nb\r\n', 3, '2', 'a\r\nb2\r\n'],
    ['a\r\nb', 3, '\nc\r\nd', 'a\r\nb\r\nc\r\nd'],
    ['a\nb', 3, '\r\nc', 'a\nb\nc'],
    ['a\nb\r\nc\n', 3, '2', 'a\nb2\r\nc\n'],
    ['', 0, 'a\r\nb\nc\r\n', 'a\r\nb\nc\r\n'],
  ] as const) {
    const editor = openEditor(text);
    editor.dispatch({ changes: { from: position, insert } });
    assertEqual(`insert into ${JSON.stringify(text)}`, readText(editor.state), want);
  }

  const editor = openEditor('a\r\nb');
  editor.dispatch({ selection: { anchor: 1 } });
  insertNewlineAndIndent(editor);
  assertEqual('Enter', readText(editor.state), 'a\r\n\r\nb');
  assertEqual('formatted', withLineEndsOf('{\r\n"a":1}', '{\n  "a": 1\n}'), '{\r\n  "a": 1\r\n}');

  // An edit changes only its range, and undoing all edits gives the original bytes.
  for (let i = 0; i < 3_000; i++) {
    const units = randomArray(12, () => randomItem(['a', '\rb', '\n', '\r\n', '\r\n']));
    const original = units.join('');
    const editor = openEditor(original);
    assertEqual('no edit', readText(editor.state), original);

    for (let edits = randomInt(4); edits > 0; edits--) {
      const characters = readText(editor.state).match(/\r\n|[\s\S]/g) ?? [];
      const from = randomInt(characters.length + 1);
      const to = from + randomInt(characters.length - from + 1);
      editor.dispatch({ changes: { from, to, insert: 'x' }, userEvent: 'input.type' });
      characters.splice(from, to - from, 'x');
      assertEqual(`edit ${JSON.stringify(original)}`, readText(editor.state), characters.join(''));
    }
    if (randomInt(2)) editor.dispatch(replaceText(editor.state, 'new\r\ntext\n'));

    const edited = readText(editor.state);
    while (undo(editor));
    assertEqual('undo', readText(editor.state), original);
    while (redo(editor));
    assertEqual('redo', readText(editor.state), edited);
  }
}

type MergeCase = [base: string, remote: string, local: string, remoteWins: string, localWins?: string];

// checkMerges expects a conflict in the cases that have two results.
function checkMerges(assertEqual: AssertEqual, cases: MergeCase[]) {
  for (const [base, remote, local, remoteWins, localWins] of cases) {
    const description = JSON.stringify({ base, remote, local });
    const conflicts = localWins === undefined ? 0 : 1;
    assertEqual(description, mergeThreeWay(base, remote, local, 'remote'), { text: remoteWins, conflicts });
    assertEqual(description, mergeThreeWay(base, remote, local, 'local'), { text: localWins ?? remoteWins, conflicts });
  }
}

function testLineMerge(assertEqual: AssertEqual) {
  checkMerges(assertEqual, [
    ['a\nb\nc\n', 'A\nb\nc\n', 'a\nb\nC\nd\n', 'A\nb\nC\nd\n'],
    ['a\r\nb\r\n', 'A\r\nb\r\n', 'a\r\nB\r\n', 'A\r\nB\r\n'],
    ['a\nb\n', 'a\nB\n', 'a\nx\nb\n', 'a\nx\nB\n'],
    ['a\nb\nc', 'a\nc', 'a\nb\nC', 'a\nC'],
    ['a\nb', 'A\nB', 'a\nB', 'A\nB'],
    ['a\nb\nc', 'A\n1\nc', 'a\n2\nC', 'A\n1\nC', 'A\n2\nC'],
    ['a\nb', 'a\n1\nb', 'a\n2\nb', 'a\n1\nb', 'a\n2\nb'],
    ['a\nb\nc', 'a\nc', 'a\nB\nc', 'a\nc', 'a\nB\nc'],
  ]);

  // The winner never loses a line, and neither side does without a conflict.
  for (let i = 0; i < 5_000; i++) {
    const lines = randomArray(8, () => randomItem(['a', 'b', 'c', 'd']));
    const randomEdit = (prefix: string) => {
      const editedLines = [...lines];
      editedLines.splice(randomInt(lines.length + 1), randomInt(3), ...randomArray(2, () => prefix + randomInt(9)));
      return editedLines.join('\n');
    };
    const [base, remote, local] = [lines.join('\n'), randomEdit('theirs'), randomEdit('mine')];
    assertEqual('no remote change', mergeThreeWay(base, base, local, 'remote'), { text: local, conflicts: 0 });

    const { text, conflicts } = mergeThreeWay(base, remote, local, 'remote');
    const newLines = (conflicts ? remote : `${remote}\n${local}`).split('\n').filter((line) => line.length > 1);
    const lost = newLines.filter((line) => !text.split('\n').includes(line));
    assertEqual(`lost from ${JSON.stringify({ base, remote, local })}`, lost, []);
  }
}

function testJsonMerge(assertEqual: AssertEqual) {
  const nest = (value: string) => '['.repeat(2000) + value + ']'.repeat(2000);
  checkMerges(assertEqual, [
    [
      '{"z":1.0,"n":12345678901234567890123,"u":"<\\u0026>","a":1}\n',
      '{"z":1.0,"n":12345678901234567890124,"u":"<\\u0026>","a":1}\n',
      '{"z":1.0,"n":12345678901234567890123,"u":"<\\u0026>","a":2}\n',
      '{"z":1.0,"n":12345678901234567890124,"u":"<\\u0026>","a":2}\n',
    ],
    ['{"a": 1, "b": 2}', '{"x": 0, "a": 1, "b": 2}', '{"a": 1, "y": ","}', '{"x": 0, "a": 1, "y": ","}'],
    ['{}', '{"a":1}', '{"b":2}', '{"b":2,"a":1}'],
    ['{"a":1,"b":2}', '{"b":2}', '{"a":1}', '{}'],
    ['[{"a":1,"b":1},2]', '[{"a":2,"b":1},2]', '[{"a":1,"b":2},2,3]', '[{"a":2,"b":2},2,3]'],
    ['["a:","b"]', '["b"]', '["a:","c"]', '["c"]'],
    ['{"a":1,"b":1}', '{"a":2,"b":1}', '{\n  "a": 1,\n  "b": 2\n}', '{\n  "a": 2,\n  "b": 2\n}'],
    ['{"a":1,"b":1}', '{"a":2,"b":1}', '{"a":3,"b":2}', '{"a":2,"b":2}', '{"a":3,"b":2}'],
    ['{"a":1,"b":1}', '{"b":1}', '{"a":2,"b":1}', '{"b":1}', '{"a":2,"b":1}'],
    ['{"a":1}', '{"n":1,"a":1}', '{"a":1,"n":2}', '{"n":1,"a":1}', '{"n":2,"a":1}'],
    ['{"a":1,"a":1}', '{"a":2,"a":1}', '{"a":1,"a":2}', '{"a":2,"a":1}', '{"a":1,"a":2}'],
    [nest('1'), nest('2'), nest('3'), nest('2'), nest('3')],
  ]);

  // Changes of different fields merge, at any depth and in any layout.
  for (let i = 0; i < 3_000; i++) {
    const versions: Record<string, Record<string, unknown>>[] = [{}, {}, {}, {}];
    for (const group of ['g', 'h']) {
      for (const version of versions) version[group] = {};
      for (const name of randomArray(5, () => randomItem(['a', 'b', '"', ',', '']))) {
        const [before, after] = [0, 1].map(() => randomItem([undefined, 1, 'x,"}', [1, {}], null]));
        const values = randomItem([
          [before, after, before, after],
          [before, before, after, after],
        ]);
        for (const [i, value] of values.entries()) versions[i][group][name] = value;
      }
    }
    const indent = randomInt(3);
    const [base, remote, local, want] = versions.map((version) => JSON.stringify(version, null, indent));
    const { text, conflicts } = mergeThreeWay(base, remote, local, 'remote');
    const sortFields = (json: string) => JSON.stringify(JSON.parse(json), ['g', 'h', 'a', 'b', '"', ',', '']);
    assertEqual(JSON.stringify({ base, remote, local }), [sortFields(text), conflicts], [sortFields(want), 0]);
  }
}
