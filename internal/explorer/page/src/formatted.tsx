// Components that show and edit JSON and YAML with indentation.

import { useMemo, useState } from 'preact/hooks';
import type { Value } from './api';
import { TextViewer } from './editor';
import { formatText, guessLanguage } from './format';
import { withLineEndsOf } from './lineends';
import { notify } from './notification';
import { detectLanguage } from './text';

// FormattedValue shows the text of a value. The server has already formatted Kubernetes objects.
export function FormattedValue({ value }: { value: Value }) {
  const { text = '', kind } = value;
  const language = detectLanguage(value);
  const formatted = useMemo(() => (kind ? text : formatText(text, language)), [text, kind, language]);
  const [showStored, setShowStored] = useState(false);
  return (
    <>
      {formatted !== text && (
        <p class="note quiet">
          {showStored ? 'This is the stored text.' : 'Formatted for reading.'}{' '}
          <button onClick={() => setShowStored(!showStored)}>{showStored ? 'Show formatted' : 'Show as stored'}</button>
        </p>
      )}
      <TextViewer text={showStored ? text : formatted} label="Value" language={language} />
    </>
  );
}

export function FormatButton({ text, onChange }: { text: string; onChange: (text: string) => void }) {
  const language = guessLanguage(text);
  if (language === 'plain') return null;
  const format = () => {
    const formatted = withLineEndsOf(text, formatText(text, language));
    if (formatted === text) notify('The text is already formatted, or cannot be parsed.');
    else onChange(formatted);
  };
  return (
    <button type="button" onClick={format}>
      Format
    </button>
  );
}
