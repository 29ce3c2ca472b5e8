// Line ends in the editor. The document has none of its own, so the cursor cannot get between a CR and its LF. A state
// field remembers which line breaks are CRLF, also in a text that mixes both kinds.

import { invertedEffects } from '@codemirror/commands';
import {
  EditorState,
  type Extension,
  MapMode,
  StateEffect,
  StateField,
  type Transaction,
  type TransactionSpec,
} from '@codemirror/state';

// splitLineEnds returns text without the CR of each CRLF, and the positions of those line breaks in the result.
function splitLineEnds(text: string) {
  return {
    doc: text.replaceAll('\r\n', '\n'),
    crlfPositions: Array.from(text.matchAll(/\r\n/g), ({ index }, removed) => index - removed),
  };
}

// withLineEndsOf converts the line feeds of text to CRLF if most lines of model end with it.
export function withLineEndsOf(model: string, text: string) {
  const usesCrlf = 2 * splitLineEnds(model).crlfPositions.length > model.split('\n').length - 1;
  return usesCrlf ? text.replace(/\r?\n/g, '\r\n') : text;
}

const setCrlfPositions = StateEffect.define<number[]>();
const addCrlfPositions = StateEffect.define<number[]>();

// crlfField has the positions of the line breaks that are CRLF, in ascending order.
const crlfField = StateField.define<number[]>({
  create: () => [],
  update(previous, { changes, effects, docChanged }) {
    let positions = docChanged ? previous.flatMap((old) => changes.mapPos(old, 1, MapMode.TrackAfter) ?? []) : previous;
    for (const effect of effects) {
      if (effect.is(setCrlfPositions)) positions = effect.value;
      if (effect.is(addCrlfPositions)) positions = [...positions, ...effect.value].sort((a, b) => a - b);
    }
    return positions;
  },
});

// markInsertedBreaks gives new lines the line end that most lines have. Only a text without any takes pasted ones.
function markInsertedBreaks(transaction: Transaction): Transaction | [Transaction, TransactionSpec] {
  const { startState, changes } = transaction;
  const breakCount = startState.doc.lines - 1;
  const usesCrlf = 2 * startState.field(crlfField).length > breakCount;

  const pastedCrs: { from: number; to: number }[] = [];
  const positions: number[] = [];
  changes.iterChanges((_from, _to, start, _end, inserted) => {
    for (const { 0: lineEnd, index } of inserted.toString().matchAll(/\r?\n/g)) {
      const isCrlf = lineEnd === '\r\n';
      if (breakCount ? usesCrlf : isCrlf) positions.push(start + index - pastedCrs.length);
      if (isCrlf) pastedCrs.push({ from: start + index, to: start + index + 1 });
    }
  });

  if (!positions.length && !pastedCrs.length) return transaction;
  return [transaction, { changes: pastedCrs, effects: addCrlfPositions.of(positions), sequential: true }];
}

// keepLineEnds returns the document and the extension with which an editor starts on text.
export function keepLineEnds(text: string): { doc: string; extension: Extension } {
  const { doc, crlfPositions } = splitLineEnds(text);
  return {
    doc,
    extension: [
      EditorState.lineSeparator.of('\n'),
      crlfField.init(() => crlfPositions),
      EditorState.transactionFilter.of(markInsertedBreaks),
      invertedEffects.of(({ docChanged, startState }) =>
        docChanged ? [setCrlfPositions.of(startState.field(crlfField))] : [],
      ),
    ],
  };
}

// readText returns the text of an editor, with its line ends.
export function readText(state: EditorState) {
  const doc = state.doc.toString();
  const starts = [0, ...state.field(crlfField)];
  return starts.map((start, i) => doc.slice(start, starts[i + 1])).join('\r');
}

// replaceText returns the transaction after which readText returns text.
export function replaceText(state: EditorState, text: string): TransactionSpec {
  const { doc, crlfPositions } = splitLineEnds(text);
  return {
    changes: { from: 0, to: state.doc.length, insert: doc },
    effects: setCrlfPositions.of(crlfPositions),
    filter: false,
  };
}
