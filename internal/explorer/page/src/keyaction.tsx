// The dialog that duplicates, renames or deletes a key. It shows the value that the key had when the dialog opened,
// and its request applies only to that revision.

import { useState } from 'preact/hooks';
import { type ApiError, sendJson, targetPath, toApiError, type Value } from './api';
import type { WriteResult } from './apitypes';
import { Dialog, ErrorPanel, formatSize } from './components';
import { formatKey, type Key, parentFolder, parseKey, toBase64 } from './keys';
import { notify } from './notification';
import { navigate, type Route } from './route';
import { displayText } from './text';

export type KeyAction = 'copy' | 'rename' | 'delete';

const labels = {
  copy: { title: 'Duplicate this key', button: 'Duplicate', done: 'Duplicated.' },
  rename: { title: 'Rename this key', button: 'Rename', done: 'Renamed.' },
  delete: { title: 'Delete this key?', button: 'Delete', done: 'Deleted.' },
};

// toExcerpt returns the start of a value: at most 6 lines and 400 characters.
function toExcerpt(value: Value) {
  const text = displayText(value).trimEnd();
  const excerpt = text.slice(0, 400).split('\n', 6).join('\n');
  return excerpt === text ? text : `${excerpt} …`;
}

export function KeyActionDialog({
  action,
  route,
  keyName,
  value: latestValue,
  onClose,
}: {
  action: KeyAction;
  route: Route;
  keyName: Key;
  value: Value;
  onClose: () => void;
}) {
  const { target } = route;
  const { title, button, done } = labels[action];
  const [value] = useState(latestValue);
  // Kubernetes manages only keys that start with a slash, so it does not manage a copy with this name.
  const [name, setName] = useState(formatKey(value.protected ? `copy${keyName}` : keyName));
  const [failure, setFailure] = useState<ApiError>();
  const submit = async () => {
    const key = toBase64(keyName);
    const { modified } = value;
    const newKey = parseKey(name);
    try {
      if (action === 'delete')
        await sendJson<WriteResult>('DELETE', targetPath(target, 'value'), undefined, { key, modified });
      else await sendJson<WriteResult>('POST', targetPath(target, action), { key, modified, name: toBase64(newKey) });
      notify(done);
      onClose();
      navigate({ target, ...(action === 'delete' ? { folder: parentFolder(keyName) } : { key: newKey }) });
    } catch (reason) {
      setFailure(toApiError(reason));
    }
  };
  return (
    <Dialog title={title} onClose={onClose}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        <p>
          <code>{formatKey(keyName)}</code>
        </p>
        <p class="quiet">
          Revision {value.modified}, {formatSize(value.size)}, {value.lease ? `lease ${value.lease}` : 'no lease'}
        </p>
        {value.size > 0 && <pre class="excerpt">{toExcerpt(value)}</pre>}
        {action !== 'delete' && (
          <label>
            New name{' '}
            <input
              value={name}
              onInput={(event) => setName(event.currentTarget.value)}
              autocomplete="off"
              spellcheck={false}
              onFocus={({ currentTarget: input }) =>
                input.setSelectionRange(input.value.lastIndexOf('/') + 1, input.value.length)
              }
            />
          </label>
        )}
        <p class="quiet">
          {action === 'delete'
            ? 'Its history stays until etcd compacts it: until then the value can be brought back.'
            : action === 'copy'
              ? 'The new key has the same value, and no lease.'
              : 'The key keeps its value and its lease. Programs that look for the old name will not find it.'}
        </p>
        {failure && <ErrorPanel failure={failure} />}
        <div class="buttons">
          <button type="button" onClick={onClose}>
            Cancel
          </button>
          <button
            type="submit"
            class={action === 'delete' ? 'main danger' : 'main'}
            disabled={failure?.code === 'conflict' || (action !== 'delete' && parseKey(name) === keyName)}
          >
            {button}
          </button>
        </div>
      </form>
    </Dialog>
  );
}
