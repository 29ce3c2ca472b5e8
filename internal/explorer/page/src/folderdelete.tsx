// The dialog that deletes a folder.

import { useMemo, useState } from 'preact/hooks';
import type { FolderKey } from './apitypes';
import { formatCount, formatSize } from './components';
import { isImportable, maxEntryBytes } from './exportfile';
import { findExports, hasValue } from './exportlog';
import { type FolderDialogProps, KeyList, Reading, readFolder } from './folderread';
import { fromBase64, parentFolder } from './keys';
import { position } from './position';
import { useRequest } from './request';
import { navigate } from './route';
import type { PreviewedWrite } from './writes';
import { WriteSetReview } from './writeset';

export function DeleteFolder(props: FolderDialogProps) {
  const { target, folder, onClose } = props;
  const [count, setCount] = useState(0);
  const request = useRequest(async (signal) => {
    const listed = new Map<string, FolderKey>();
    await readFolder(props, { endpoint: 'keys' }, signal, (entry) => setCount(listed.set(entry.key, entry).size));
    return { listed, writes: Array.from(listed.keys(), (key) => ({ key, delete: true })) };
  }, []);
  if (!request.result) return <Reading {...{ request, count, onClose }} />;

  const { listed, writes } = request.result;
  return (
    <>
      <p class="quiet">Only the listed keys are deleted. Keys that are created in the meantime stay.</p>
      <WriteSetReview
        target={target}
        writes={writes}
        verb="Delete"
        renderOptions={(previewed) => <ExportGaps {...props} listed={listed} previewed={previewed} />}
        onCancel={onClose}
        onApplied={() => navigate({ target: target.id, folder: parentFolder(folder) })}
      />
    </>
  );
}

type ExportGapsProps = FolderDialogProps & { listed: Map<string, FolderKey>; previewed: PreviewedWrite[] };

// findGaps judges the mod revisions of the preview, on which the deletion is conditional. They can be newer than the
// listing.
function findGaps({ target, folder, listed, previewed }: ExportGapsProps) {
  const exports = findExports(target.id, folder);
  const deleted = previewed
    .filter(({ effect }) => effect === 'delete')
    .map(({ write, modified }) => ({ ...listed.get(write.key)!, modified }));
  const unexported = deleted.filter((entry) => !exports.some((downloaded) => hasValue(downloaded, entry)));
  const names = (entries: FolderKey[]) => entries.map(({ key }) => fromBase64(key));

  // An export from another tab is unknown, but lacks at least the keys that have changed since this dialog opened.
  const isMissing = ({ key, modified }: FolderKey) => exports.length > 0 || modified !== listed.get(key)!.modified;

  return {
    isExported: exports.length > 0,
    secret: names(unexported.filter((entry) => entry.secret)),
    missing: names(unexported.filter((entry) => !entry.secret && isMissing(entry))),
    oversized: names(deleted.filter(({ key, size }) => !isImportable(fromBase64(key).length + size))),
    leases: deleted.filter((entry) => entry.leased).length,
  };
}

// ExportGaps names each key of a deletion that the import of an export would not bring back.
function ExportGaps(props: ExportGapsProps) {
  const { isExported, secret, missing, oversized, leases } = useMemo(
    () => findGaps(props),
    [props.previewed, position.value?.timeline],
  );
  const hasGaps = secret.length + missing.length + oversized.length > 0;

  return (
    <>
      {hasGaps && (
        <div class="note warning write-set" role="group" aria-label="Keys that an export lacks">
          <p>
            <strong>An import would not bring these keys back.</strong>
            {secret.length + missing.length > 0 && ' To keep them, cancel and export the folder'}
            {secret.length > 0 ? ' with its Secret data.' : missing.length > 0 && '.'}
          </p>
          <KeyList
            keys={secret}
            label={`with Secret data, which ${isExported ? 'your export lacks' : 'an export leaves out by default'}`}
          />
          <KeyList
            keys={missing}
            label={isExported ? 'whose current value your export lacks' : 'changed since this dialog opened'}
          />
          <KeyList keys={oversized} label={`above ${formatSize(maxEntryBytes)}, which an import skips`} />
        </div>
      )}
      {isExported && leases > 0 && (
        <p class="note">An import would bring {formatCount(leases, 'key')} back without a lease.</p>
      )}
    </>
  );
}
