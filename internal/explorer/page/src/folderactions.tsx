// The buttons that export, import and delete a folder.

import { useState } from 'preact/hooks';
import type { Target } from './api';
import { Dialog } from './components';
import { DeleteFolder } from './folderdelete';
import { ExportFolder } from './folderexport';
import { ImportFolder } from './folderimport';
import { formatKey, type Key } from './keys';

const dialogs = { Export: ExportFolder, Import: ImportFolder, Delete: DeleteFolder };

export function FolderActions({ target, folder, isWritable }: { target: Target; folder: Key; isWritable: boolean }) {
  const [action, setAction] = useState<keyof typeof dialogs>();
  const Content = action && dialogs[action];
  const onClose = () => setAction(undefined);
  return (
    <>
      <button onClick={() => setAction('Export')}>Export…</button>
      {isWritable && <button onClick={() => setAction('Import')}>Import…</button>}
      {isWritable && folder && <button onClick={() => setAction('Delete')}>Delete folder…</button>}
      {Content && (
        <Dialog
          title={action === 'Import' ? 'Import keys' : `${action} ${formatKey(folder) || 'all keys'}`}
          onClose={onClose}
        >
          <div class="write-set">
            <Content {...{ target, folder, onClose }} />
          </div>
        </Dialog>
      )}
    </>
  );
}
