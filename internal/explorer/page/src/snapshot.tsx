// The parts of the key browser that differ for a snapshot.

import { findComparedCluster, type Snapshot, type Target } from './api';
import { formatTime } from './archive';
import { formatSize } from './components';
import type { Key } from './keys';
import { href } from './route';

export function SnapshotFacts({ snapshot: { takenAt, revision, keys, size, verified } }: { snapshot: Snapshot }) {
  const facts = [
    ['Taken', takenAt && formatTime(takenAt)],
    ['Revision', revision],
    ['Keys in the snapshot', keys.toLocaleString('en')],
    ['Database', formatSize(size)],
    ['Checksum', verified ? 'verified' : 'none: damaged values are not detected'],
  ];
  return (
    <dl class="facts">
      {facts
        .filter(([, content]) => content)
        .map(([name, content]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{content}</dd>
          </div>
        ))}
    </dl>
  );
}

export function SnapshotCard({ target, snapshot }: { target: Target; snapshot: Snapshot }) {
  return (
    <article class="cluster" aria-label={target.title}>
      <div class="bar">
        <h2>
          <a href={href({ target: target.id, folder: '' })}>{target.title}</a>
        </h2>
        <span class="health">snapshot</span>
        <CompareLink target={target} prefix="" />
      </div>
      <SnapshotFacts snapshot={snapshot} />
    </article>
  );
}

export function CompareLink({ target, prefix }: { target: Target; prefix: Key }) {
  if (!findComparedCluster(target)) return null;
  return (
    <a class="button" href={href({ target: target.id, screen: 'compare', folder: prefix })}>
      Compare with the cluster
    </a>
  );
}
