// The dialog that exports a folder.

import { useEffect, useMemo, useState } from 'preact/hooks';
import { formatCount, formatSize } from './components';
import { encodeEntry, encodeExport, maxFileBytes } from './exportfile';
import { recordExport } from './exportlog';
import { type FolderDialogProps, KeyList, Reading, readFolder, tooLarge } from './folderread';
import { fromBase64, type Key } from './keys';
import { useRequest } from './request';

// buildExport assembles the file before it is offered, so that a failure never leaves a partial file.
async function buildExport(
  props: FolderDialogProps,
  includesSecrets: boolean,
  signal: AbortSignal,
  onProgress: (count: number) => void,
) {
  const lines: string[] = [];
  const ordinaryKeys: Key[] = [];
  const secretKeys: Key[] = [];
  let length = 0;
  let leases = 0;

  const revision = await readFolder(props, { endpoint: 'export', secrets: includesSecrets }, signal, (entry) => {
    const key = fromBase64(entry.key);
    const isMasked = entry.secret && !includesSecrets;
    const line = encodeEntry(key, isMasked ? undefined : fromBase64(entry.bytes ?? ''), entry.leased);

    length += line.length;
    if (length > maxFileBytes) throw tooLarge(formatSize(maxFileBytes));

    if (entry.leased && !isMasked) leases++;
    (entry.secret ? secretKeys : ordinaryKeys).push(key);
    onProgress(lines.push(line));
  });

  const file = new Blob([encodeExport(props.folder, revision, lines)], { type: 'application/json' });
  if (file.size > maxFileBytes) throw tooLarge(formatSize(maxFileBytes));
  return { file, revision, ordinaryKeys, secretKeys, leases };
}

export function ExportFolder(props: FolderDialogProps) {
  const { target, folder, onClose } = props;
  const [count, setCount] = useState(0);
  const [includesSecrets, setIncludesSecrets] = useState(false);
  const request = useRequest((signal) => buildExport(props, includesSecrets, signal, setCount), [includesSecrets]);
  const { result } = request;
  const url = useMemo(() => (result ? URL.createObjectURL(result.file) : ''), [result]);
  useEffect(() => () => URL.revokeObjectURL(url), [url]);
  if (!result) return <Reading {...{ request, count, onClose }} />;

  const { file, revision, ordinaryKeys, secretKeys, leases } = result;
  const hasSecrets = includesSecrets && secretKeys.length > 0;
  const name = `${target.id}-${folder.slice(0, 100)}-${revision}${hasSecrets ? '-with-secrets' : ''}`;
  return (
    <>
      {!ordinaryKeys.length && !secretKeys.length && <p>The folder has no keys at revision {revision}.</p>}
      <KeyList keys={ordinaryKeys} label={`at revision ${revision}`} />
      <KeyList keys={secretKeys} label={`with Secret data: the values are ${hasSecrets ? 'included' : 'left out'}`} />
      {secretKeys.length > 0 && (
        <SecretChoice mayReveal={target.reveals} isIncluded={hasSecrets} onChange={setIncludesSecrets} />
      )}
      {leases > 0 && (
        <p class="note">
          Leases are not exported: {formatCount(leases, 'key')} would not expire if an import creates{' '}
          {leases > 1 ? 'them' : 'it'}.
        </p>
      )}
      <div class="buttons">
        <button onClick={onClose}>Close</button>
        <a
          class="button main"
          href={url}
          download={`${name.replace(/[^\w.]+/g, '-')}.json`}
          onClick={() => recordExport(target.id, { prefix: folder, revision, hasSecrets })}
        >
          Download {formatSize(file.size)}
        </a>
      </div>
    </>
  );
}

type SecretChoiceProps = { mayReveal: boolean; isIncluded: boolean; onChange: (isIncluded: boolean) => void };

function SecretChoice({ mayReveal, isIncluded, onChange }: SecretChoiceProps) {
  if (!mayReveal) return <p class="note">Only a user who may reveal Secret data can include it.</p>;

  return isIncluded ? (
    <p class="note warning">
      <strong>The file has Secret data, and is not encrypted.</strong>{' '}
      <button onClick={() => onChange(false)}>Leave it out</button>
    </p>
  ) : (
    <p class="note">
      An import cannot restore values that are left out. If you include them, the explorer logs each key.{' '}
      <button onClick={() => onChange(true)}>Include Secret data</button>
    </p>
  );
}
