// The axis of time in the History screen: the activity of all keys in the archive, with backups, restores and gaps.

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { streamLines, type Target, targetPath } from './api';
import type { QueryChanges } from './apitypes';
import { type Activity, type ArchiveEvent, formatTime, type Interval, type TimeBin, useActivity } from './archive';
import { Bars, findScale, Legend } from './axis';
import { type Change, toBins } from './changebins';
import { ErrorPanel, formatCount, Loading, Message } from './components';
import { findMomentBefore } from './deletion';
import type { Key } from './keys';
import { useRequest } from './request';

type Props = { target: Target; prefix: Key; onOpen: (revision: number) => void };

const periods = [
  ['Whole archive', 0],
  ['Last day', 24 * 60],
  ['Last hour', 60],
  ['Last 10 minutes', 10],
] as const;

// TimeAxis shows fallback if the archive is empty or cannot be read.
export function TimeAxis({
  fallback,
  onRetry,
  ...props
}: Props & { fallback: ComponentChildren; onRetry: () => void }) {
  const [period, setPeriod] = useState<Interval & { minutes: number }>({ minutes: 0 });
  const { result, failure } = useActivity(props.target, { from: period.from, to: period.to });
  if (failure || (result && !result.bins))
    return (
      <>
        <p class="note warning">
          <strong>Times and compacted changes need an archive.</strong>{' '}
          <Message text={failure?.message ?? 'It is empty. Check the condition Archiving of the EtcdBackupSchedule.'} />{' '}
          <button onClick={onRetry}>Read the archive again</button>
        </p>
        {fallback}
      </>
    );
  const choose = (minutes: number) =>
    setPeriod(minutes ? { minutes, from: Date.now() - minutes * 60_000, to: Date.now() } : { minutes });
  return (
    <section class="activity" aria-label="Activity of all keys">
      <div class="bar">
        <h2>Activity of all keys</h2>
        <div class="buttons">
          {periods.map(([label, minutes]) => (
            <button key={label} aria-pressed={minutes === period.minutes} onClick={() => choose(minutes)}>
              {label}
            </button>
          ))}
        </div>
      </div>
      {result ? <Chart {...props} activity={result} /> : <Loading subject="the archive with a temporary Job" />}
    </section>
  );
}

// findMomentOfBin returns the revision before the whole of a bin's largest deletion. The start of its segment would lack
// the writes of the last seconds, or lie in the middle of a slow deletion.
async function findMomentOfBin(target: Target, prefix: Key, bin: TimeBin, signal: AbortSignal) {
  const { deletes, after = 0, last = 0 } = bin;
  if (!deletes) return after;

  let changes: Change[] = [];
  for (let revision = last; revision > after;) {
    const start = revision;
    for await (const line of streamLines<QueryChanges>(
      targetPath(target.id, 'archive/changes'),
      { revision, deletions: true },
      signal,
    )) {
      changes = changes.concat(line.changes ?? []);
      revision = line.first - 1;
      if (revision <= after) break;
    }
    if (revision >= start) break;
  }

  const moment = await findMomentBefore(target, prefix, toBins(changes, after + 1, last, 1)[0].before, signal);
  signal.throwIfAborted();
  return moment;
}

function formatDuration(seconds: number) {
  if (seconds < 120) return `${Number(seconds.toPrecision(2))} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

const eventLabels = { backup: 'backup', fork: 'restore', gap: 'gap' };

function describeEvent({ kind, name, from, to }: ArchiveEvent) {
  if (kind === 'gap') return `Gap: the changes from ${formatTime(from)} to ${formatTime(to)} are missing`;
  return `${kind === 'fork' ? 'Restore to the new timeline' : 'Backup'} ${name}: ${formatTime(to)}`;
}

function Chart({ target, prefix, onOpen, activity }: Props & { activity: Activity }) {
  const { bins = [], events = [] } = activity;
  const [clicked, setClicked] = useState<TimeBin>();
  const { failure } = useRequest(
    async (signal) => clicked && onOpen(await findMomentOfBin(target, prefix, clicked, signal)),
    [clicked],
  );
  const [from, to, scale] = [Date.parse(activity.from), Date.parse(activity.to), findScale(bins)];
  const width = (to - from) / bins.length;
  const position = (time: string) => Math.min(100, Math.max(0, (100 * (Date.parse(time) - from)) / (to - from)));
  const describe = ({ puts, deletes }: TimeBin, i: number) =>
    `${formatTime(from + i * width)}: ${formatCount(puts, 'key')} written, ${deletes.toLocaleString('en')} deleted`;
  const peak = bins.findIndex(({ deletes }) => deletes > 1 && deletes === scale.deletes);
  return (
    <>
      {/* The text below has the same facts for screen readers and the keyboard. */}
      <figure class="axis" aria-hidden="true">
        <figcaption>
          <Legend scale={scale} />
          {[...new Set(events.map(({ kind }) => kind))].map((kind) => (
            <span key={kind} class={kind}>
              {eventLabels[kind]}
            </span>
          ))}
          <small>A bar is {formatDuration(width / 1000)}. Click it to open the moment before.</small>
        </figcaption>
        <div class="events">
          {events.map((event) => (
            <b
              key={describeEvent(event)}
              class={event.kind}
              title={describeEvent(event)}
              style={{ left: `${position(event.from)}%`, right: `${100 - position(event.to)}%` }}
            />
          ))}
        </div>
        <div class="bins">
          {bins.map((bin, i) => (
            <button
              key={i}
              disabled={!bin.last}
              title={describe(bin, i)}
              tabIndex={-1}
              onClick={() => setClicked({ ...bin })}
            >
              <Bars {...{ bin, scale }} />
            </button>
          ))}
        </div>
        <div class="ticks">
          {[0, 1, 2].map((i) => (
            <small key={i}>{formatTime(from + (i * (to - from)) / 2)}</small>
          ))}
        </div>
      </figure>
      <div class="bar">
        <p class="quiet" role="status">
          The archive ends on {formatTime(activity.end)}.{' '}
          {peak >= 0 &&
            `Most deletions: ${formatCount(scale.deletes, 'key')} around ${formatTime(from + peak * width)}.`}
          {clicked && !failure && ' Finding the moment…'}
        </p>
        {peak >= 0 && <button onClick={() => setClicked({ ...bins[peak] })}>Open the moment before</button>}
      </div>
      {failure && <ErrorPanel failure={failure} />}
      {events.length > 0 && (
        <details>
          <summary>Backups, restores and gaps</summary>
          <ul>
            {[...events]
              .sort((a, b) => Date.parse(b.to) - Date.parse(a.to))
              .map((event) => (
                <li key={describeEvent(event)}>{describeEvent(event)}</li>
              ))}
          </ul>
        </details>
      )}
    </>
  );
}
