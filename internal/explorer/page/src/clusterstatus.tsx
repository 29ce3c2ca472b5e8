// The parts of the page that come from Kubernetes.

import type { Advice, ClusterOperation, ClusterProgress, Condition } from './apitypes';
import { CopyButton, Message } from './components';
import type { KnownStatus } from './monitor';

function CopyProgress({ progress: { percent, text } }: { progress: ClusterProgress }) {
  return (
    <label class="copy-progress">
      <progress value={percent} max={100} /> {text}
    </label>
  );
}

// AdviceList shows alternatives, the best first.
function AdviceList({ advice }: { advice?: Advice[] | null }) {
  if (!advice?.length) return null;
  return (
    <div class="advice">
      {advice.map(({ text, command, link, deletesData }, i) => (
        <div key={i}>
          <p>
            {deletesData && <b class="deletes">Deletes data</b>} {text} {link && <Message text={`See ${link}`} />}
          </p>
          {command && (
            <div class="command">
              <code>{command}</code>
              <CopyButton text={command} label="Copy" />
            </div>
          )}
        </div>
      ))}
    </div>
  );
}

function describeOperation({ kind, reason, stalled, quorumLost }: ClusterOperation) {
  if (quorumLost) return `${stalled ? 'Action required' : 'Outage'}: ${reason}. Reads and writes fail.`;
  if (stalled) return kind ? `Action required: ${kind} is stalled (${reason})` : `Action required: ${reason}`;
  return kind ? `${kind} in progress` : `In progress: ${reason}`;
}

export function OperationBanner({ operation }: { operation: ClusterOperation }) {
  const { kind, message, advice, stalled, noQuorum, quorumLost, progress } = operation;
  return (
    <section class={stalled || quorumLost ? 'operation problem' : 'operation note'} aria-label="Operation">
      <strong role="status">{describeOperation(operation)}</strong>
      <p>
        <Message text={message} />
      </p>
      <AdviceList advice={advice} />
      {progress && <CopyProgress progress={progress} />}
      {kind && noQuorum && <small>This cluster serves no clients until its members have started.</small>}
    </section>
  );
}

function conditionTone({ type, status }: Condition) {
  if (type === 'Progressing' || status === 'Unknown') return '';
  return status === (type === 'Stalled' ? 'False' : 'True') ? 'good' : 'bad';
}

// Conditions is collapsed while a banner summarizes them: most are false then, as expected.
export function Conditions({ status: { conditions, advice, operation } }: { status: KnownStatus }) {
  if (!conditions) return null;
  return (
    <details class="records" open={!operation?.kind}>
      <summary>
        <h2>Conditions</h2>
      </summary>
      <ul>
        {conditions.map((condition) => (
          <li key={condition.type}>
            <span>{condition.type}</span>
            <span class={`health ${conditionTone(condition)}`}>{condition.status}</span>
            <p>
              <span class="quiet">{condition.reason}:</span> <Message text={condition.message} />
            </p>
            <AdviceList advice={advice?.[condition.type]} />
          </li>
        ))}
      </ul>
    </details>
  );
}

export function Backups({ status: { backups, backupCount = 0 } }: { status: KnownStatus }) {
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
        {backups.map(({ name, time, size, ready, stalled, reason, message, advice, progress }) => (
          <li key={name}>
            <span>{name}</span>
            <span class={`health ${ready ? 'good' : stalled ? 'bad' : ''}`}>{reason ?? 'Pending'}</span>
            <p>
              <time class="quiet" dateTime={time}>
                {new Date(time).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })}
              </time>
              {' · '}
              {ready ? size : <Message text={message} />}
              {progress && <CopyProgress progress={progress} />}
            </p>
            {!ready && <AdviceList advice={advice} />}
          </li>
        ))}
      </ul>
    </section>
  );
}
