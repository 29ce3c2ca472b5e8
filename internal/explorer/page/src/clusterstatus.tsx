// The part of the overview that comes from Kubernetes. The types mirror internal/explorer/clusterstatus.

import { useEffect, useState } from 'preact/hooks';
import { targetPath } from './api';
import { Message } from './components';
import { poll } from './monitor';

type Condition = { type: string; status: string; reason: string; message: string };
type Backup = {
  name: string;
  time: string;
  size?: string;
  ready?: boolean;
  stalled?: boolean;
  reason?: string;
  message?: string;
};
export type ClusterStatus = {
  conditions?: Condition[];
  operation?: { reason: string; message: string; stalled?: boolean };
  nodes?: Record<string, string>;
  backups?: Backup[];
  backupCount?: number;
  omitted?: string[];
};

// useClusterStatus returns the current status. It is empty if the target is not an EtcdCluster.
export function useClusterStatus(target: string) {
  const [status, setStatus] = useState<ClusterStatus>({});
  useEffect(() => {
    const stop = poll<ClusterStatus | null>(targetPath(target, 'cluster'), 3000, (result, failure) => {
      if (result === null) stop();
      setStatus(failure ? { omitted: [`Conditions and backups are not shown. ${failure.message}`] } : (result ?? {}));
    });
    return stop;
  }, [target]);
  return status;
}

export function Operation({ status: { operation } }: { status: ClusterStatus }) {
  if (!operation) return null;
  return (
    <div class={operation.stalled ? 'problem' : 'note'}>
      <strong>
        {operation.stalled ? 'Action required' : 'In progress'}: {operation.reason}
      </strong>
      <p>
        <Message text={operation.message} />
      </p>
    </div>
  );
}

function conditionTone({ type, status }: Condition) {
  if (type === 'Progressing' || status === 'Unknown') return '';
  return status === (type === 'Stalled' ? 'False' : 'True') ? 'good' : 'bad';
}

export function Conditions({ status: { conditions } }: { status: ClusterStatus }) {
  if (!conditions) return null;
  return (
    <section class="records">
      <h2>Conditions</h2>
      <ul>
        {conditions.map((condition) => (
          <li key={condition.type}>
            <span>{condition.type}</span>
            <span class={`health ${conditionTone(condition)}`}>{condition.status}</span>
            <p>
              <span class="quiet">{condition.reason}:</span> <Message text={condition.message} />
            </p>
          </li>
        ))}
      </ul>
    </section>
  );
}

export function Backups({ status: { backups, backupCount = 0 } }: { status: ClusterStatus }) {
  if (!backups) return null;
  return (
    <section class="records">
      <h2>Backups {backupCount > backups.length && <small>{`latest ${backups.length} of ${backupCount}`}</small>}</h2>
      {!backups.length && (
        <p class="state">
          This cluster has no EtcdBackup. <code>kubectl quorate backup</code> creates one.
        </p>
      )}
      <ul>
        {backups.map(({ name, time, size, ready, stalled, reason, message }) => (
          <li key={name}>
            <span>{name}</span>
            <span class={`health ${ready ? 'good' : stalled ? 'bad' : ''}`}>{reason ?? 'Pending'}</span>
            <p>
              <time class="quiet" dateTime={time}>
                {new Date(time).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })}
              </time>
              {' · '}
              {ready ? size : <Message text={message} />}
            </p>
          </li>
        ))}
      </ul>
    </section>
  );
}
