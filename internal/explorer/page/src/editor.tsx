// CodeMirror components that view, edit and compare text.

import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import {
  bracketMatching,
  codeFolding,
  foldGutter,
  foldKeymap,
  HighlightStyle,
  syntaxHighlighting,
} from '@codemirror/language';
import { unifiedMergeView } from '@codemirror/merge';
import { highlightSelectionMatches, search, searchKeymap } from '@codemirror/search';
import { Compartment, EditorState, type Extension, Text as Lines } from '@codemirror/state';
import {
  drawSelection,
  EditorView,
  highlightActiveLine,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { keepLineEnds, readText, replaceText } from './lineends';

const nonce = document.querySelector<HTMLMetaElement>('meta[name=nonce]')!.content;

const highlightStyle = HighlightStyle.define([
  { tag: [tags.propertyName, tags.definition(tags.propertyName)], color: 'var(--name)' },
  { tag: [tags.string, tags.content], color: 'var(--string)' },
  { tag: [tags.number, tags.bool, tags.null, tags.keyword, tags.typeName, tags.labelName], color: 'var(--number)' },
  { tag: [tags.comment, tags.meta], color: 'var(--muted)' },
]);

// CodeMirror has two fixed themes. This one uses CSS variables, so it follows the page's theme.
const theme = EditorView.theme({
  '&': { height: '100%', fontSize: '13px' },
  '.cm-scroller': { fontFamily: 'var(--mono)', lineHeight: '20px' },
  '.cm-content': { caretColor: 'var(--text)', padding: '6px 0' },
  '.cm-cursor': { borderLeftColor: 'var(--text)' },
  '.cm-gutters, .cm-gutters.cm-gutters-before': {
    background: 'var(--background)',
    color: 'var(--muted)',
    border: 'none',
  },
  '.cm-activeLine': { backgroundColor: 'color-mix(in srgb, var(--accent) 7%, transparent)' },
  '&.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground, .cm-selectionBackground': {
    background: 'var(--selected)',
  },
  '.cm-selectionMatch, .cm-searchMatch': { backgroundColor: 'var(--marked)' },
  '.cm-specialChar': { color: 'var(--bad)' },
  '.cm-foldPlaceholder': { background: 'var(--side)', borderColor: 'var(--line)', color: 'var(--muted)' },
  '.cm-panels': { background: 'var(--side)', color: 'var(--text)', borderColor: 'var(--line)' },
  '.cm-panels .cm-textfield, .cm-panels .cm-button': {
    background: 'var(--raised)',
    color: 'var(--text)',
    borderColor: 'var(--line)',
  },
  '.cm-changedLine, &.cm-merge-b .cm-changedLine, .cm-inlineChangedLine': { backgroundColor: 'var(--added)' },
  '.cm-changedText, &.cm-merge-b .cm-changedText': { background: 'var(--added-text)' },
  '.cm-deletedChunk': { backgroundColor: 'var(--removed)', paddingLeft: '6px' },
  '.cm-deletedChunk .cm-deletedText, .cm-deletedText': { background: 'var(--removed-text)' },
  '.cm-changedLineGutter, &.cm-merge-b .cm-changedLineGutter': { background: 'var(--good)' },
  '.cm-deletedLineGutter': { background: 'var(--bad)' },
  '.cm-collapsedLines': { background: 'var(--side)', color: 'var(--muted)', fontFamily: 'system-ui, sans-serif' },
});

// Only a line feed separates lines, so that a viewer and a diff show each carriage return.
const baseExtensions = [
  EditorView.cspNonce.of(nonce),
  theme,
  EditorState.lineSeparator.of('\n'),
  syntaxHighlighting(highlightStyle),
  highlightSpecialChars(),
  codeFolding(),
  lineNumbers(),
  highlightSelectionMatches(),
  search({ top: true }),
  keymap.of([...searchKeymap, ...foldKeymap]),
  EditorView.lineWrapping,
];

export type Language = 'yaml' | 'json' | 'plain';
const languages: Record<Language, Extension> = {
  yaml: [yaml(), foldGutter()],
  json: [json(), foldGutter()],
  plain: [],
};

const languageSlot = new Compartment();

// useEditorView creates an editor, and recreates it when label or one of deps changes.
function useEditorView(extensions: () => Extension, doc: string, label: string, language: Language, deps: unknown[]) {
  const container = useRef<HTMLDivElement>(null);
  const view = useRef<EditorView>(undefined);
  useEffect(() => {
    const ariaLabel = EditorView.contentAttributes.of({ 'aria-label': label });
    view.current = new EditorView({
      parent: container.current!,
      doc,
      extensions: [baseExtensions, languageSlot.of(languages[language]), ariaLabel, extensions()],
    });
    return () => view.current!.destroy();
  }, [label, ...deps]);
  useEffect(() => view.current!.dispatch({ effects: languageSlot.reconfigure(languages[language]) }), [language]);
  return { box: container, view };
}

// Read-only editors are focusable, so that the user can scroll and search with the keyboard.
const readOnly: Extension = [
  EditorState.readOnly.of(true),
  EditorView.editable.of(false),
  EditorView.contentAttributes.of({ tabindex: '0' }),
];

export function TextViewer({ text, label, language }: { text: string; label: string; language: Language }) {
  const { box: container, view } = useEditorView(() => readOnly, text, label, language, []);
  useEffect(() => {
    const { state } = view.current!;
    const oldText = state.doc.toString();
    if (oldText === text) return;
    // Replace only the changed range, to keep the scroll position.
    let prefixLength = 0;
    let suffixLength = 0;
    while (prefixLength < Math.min(oldText.length, text.length) && oldText[prefixLength] === text[prefixLength])
      prefixLength++;
    while (
      suffixLength < Math.min(oldText.length, text.length) - prefixLength &&
      oldText.at(-1 - suffixLength) === text.at(-1 - suffixLength)
    )
      suffixLength++;
    view.current!.dispatch({
      changes: {
        from: prefixLength,
        to: oldText.length - suffixLength,
        insert: text.slice(prefixLength, text.length - suffixLength),
      },
    });
  }, [text]);
  return <div class="code" ref={container} />;
}

export function Editor({
  text,
  label,
  language,
  autoFocus,
  onChange,
  onSubmit,
}: {
  text: string;
  label: string;
  language: Language;
  autoFocus?: boolean;
  onChange: (text: string) => void;
  onSubmit: () => void;
}) {
  const callbacks = useRef({ change: onChange, done: onSubmit });
  callbacks.current = { change: onChange, done: onSubmit };
  const [initial] = useState(() => keepLineEnds(text));
  const { box: container, view } = useEditorView(
    () => [
      initial.extension,
      history(),
      drawSelection(),
      highlightActiveLine(),
      bracketMatching(),
      EditorState.tabSize.of(2),
      keymap.of([
        {
          key: 'Mod-Enter',
          run: () => {
            callbacks.current.done();
            return true;
          },
        },
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      EditorView.updateListener.of((update) => {
        if (update.docChanged) callbacks.current.change(readText(update.state));
      }),
    ],
    initial.doc,
    label,
    language,
    [],
  );
  useEffect(() => {
    if (autoFocus) view.current!.focus();
  }, []);
  // Adopt a text that was not typed, such as a formatted one. A deferred effect could undo a later keystroke.
  useLayoutEffect(() => {
    const state = view.current?.state;
    if (state && readText(state) !== text) view.current!.dispatch(replaceText(state, text));
  }, [text]);
  return <div class="code" ref={container} />;
}

// CodeMirror marks control characters only on the new side of a diff, so each CRLF would seem to be new.
const showCarriageReturns = (text: string) => text.replaceAll('\r', '␍');

// DiffViewer shows a unified diff.
export function DiffViewer({
  before,
  after,
  label,
  language,
}: {
  before: string;
  after: string;
  label: string;
  language: Language;
}) {
  const { box: container } = useEditorView(
    () => [
      readOnly,
      unifiedMergeView({
        original: Lines.of(showCarriageReturns(before).split('\n')),
        mergeControls: false,
        highlightChanges: true,
        syntaxHighlightDeletions: true,
        collapseUnchanged: { margin: 3, minSize: 6 },
      }),
    ],
    showCarriageReturns(after),
    label,
    language,
    [before, after],
  );
  return <div class="code" ref={container} />;
}
