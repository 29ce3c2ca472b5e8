// The tables of the usage screen.

import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { UsageEntry, UsageReport } from './apitypes';
import { formatSize } from './components';
import { formatKey } from './keys';
import { href } from './route';
import type { Sum } from './usagescan';
import { memberName } from './watch';

export type Measure = keyof Sum;
export type Row = Sum & { name: string; link?: string; hue?: number };

const collapsedRows = 10;

// Table has a column of names, followed by columns of numbers.
function Table({
  title,
  columns,
  rows,
  children,
}: {
  title: string;
  columns: string[];
  rows: ComponentChildren[][];
  children?: ComponentChildren;
}) {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <section class="figures" aria-label={title}>
      <h2>{title}</h2>
      {children}
      {rows.length ? (
        <table>
          <thead>
            <tr>
              {columns.map((column, i) => (
                <th key={column} class={i ? 'number' : undefined}>
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {(isExpanded ? rows : rows.slice(0, collapsedRows)).map(([name, ...cells], row) => (
              <tr key={row}>
                <th>{name}</th>
                {cells.map((cell, i) => (
                  <td key={columns[i + 1]} class="number">
                    {cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      ) : (
        <p class="state">None.</p>
      )}
      {rows.length > collapsedRows && (
        <button onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `Show ${rows.length - collapsedRows} more`}
        </button>
      )}
    </section>
  );
}

const sizeCell = (bytes: number) => (
  <data value={bytes} title={`${bytes.toLocaleString('en')} bytes`}>
    {formatSize(bytes)}
  </data>
);

const countCell = (count: number) => <data value={count}>{count.toLocaleString('en')}</data>;

const nameCell = (name: string, link?: string) =>
  link ? (
    <a href={link}>
      <bdi>{name}</bdi>
    </a>
  ) : (
    <bdi>{name}</bdi>
  );

const shareCell = (share: number, hue?: number) => (
  <span class="share">
    <span class="track extra">
      <span class={hue === undefined ? 'gray' : undefined} style={{ width: `${100 * share}%`, '--hue': hue }} />
    </span>
    <span>{(100 * share).toFixed(1)}%</span>
  </span>
);

export function SumTable({
  title,
  column,
  rows,
  measure,
}: {
  title: string;
  column: string;
  rows: Row[];
  measure: Measure;
}) {
  const total = rows.reduce((sum, row) => sum + row[measure], 0);
  return (
    <Table
      title={title}
      columns={[column, 'Size', 'Keys', 'Share']}
      rows={rows.map((row) => [
        nameCell(row.name, row.link),
        sizeCell(row.bytes),
        countCell(row.keys),
        shareCell(row[measure] / total, row.hue),
      ])}
    />
  );
}

export function KeyTable({ title, target, entries }: { title: string; target: string; entries: UsageEntry[] }) {
  return (
    <Table
      title={title}
      columns={['Key', 'Size', 'Writes']}
      rows={entries.map(({ path, truncated, bytes, writes = 0 }) => [
        truncated ? nameCell(`${formatKey(path)}…`) : nameCell(formatKey(path), href({ target, key: path })),
        sizeCell(bytes),
        countCell(writes),
      ])}
    />
  );
}

// currentBytes is the size of all keys, if the scan has read all.
export function DatabaseTable({
  databases,
  currentBytes,
}: {
  databases: NonNullable<UsageReport['databases']>;
  currentBytes?: number;
}) {
  if (!databases.length) return null;
  const reclaimable = Math.max(...databases.map((database) => database.reclaimable));
  const inUse = Math.min(...databases.map((database) => database.inUse));
  return (
    <Table
      title="Database files"
      columns={['Member', 'File', 'In use', 'Free']}
      rows={databases.map((d) => [
        memberName(d.endpoint),
        sizeCell(d.size),
        sizeCell(d.inUse),
        sizeCell(d.reclaimable),
      ])}
    >
      <p>
        Defragmentation would free <strong>{reclaimable ? `up to ${formatSize(reclaimable)}` : 'nothing'}</strong> on a
        member.{' '}
        {currentBytes !== undefined &&
          inUse > currentBytes &&
          `Of the space in use, ${formatSize(currentBytes)} are current keys and values. The other ${formatSize(inUse - currentBytes)} are storage overhead, and old revisions until they are compacted.`}
      </p>
    </Table>
  );
}
