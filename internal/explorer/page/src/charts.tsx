// The charts of the overview.

import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatSize } from './components';
import { findMember, meanMilliseconds, type Sample, writeRate } from './samples';

type Metric = {
  title: string;
  // perMember draws one line for each member, and passes its name to read.
  perMember?: boolean;
  stepped?: boolean;
  // read returns null to interrupt the line, and undefined to continue it without a point.
  read: (sample: Sample, previous: Sample | undefined, member: string) => number | null | undefined;
  format: (value: number) => string;
  // ticks lists the allowed distances between grid lines.
  ticks?: number[];
  isKnown?: (sample: Sample) => boolean;
};

export const formatNumber = (value: number) => value.toLocaleString('en', { maximumSignificantDigits: 3 });
export const formatTime = (time: string | number) => new Date(time).toLocaleTimeString('en-GB');
const powersOfTwo = Array.from({ length: 44 }, (_, exponent) => 2 ** exponent);

const timingMetric = (title: string, field: 'fsync' | 'commit'): Metric => ({
  title,
  perMember: true,
  read: (sample, previous, member) => {
    const timing = findMember(sample, member)?.[field];
    return timing && previous ? meanMilliseconds(timing, findMember(previous, member)?.[field]) : null;
  },
  format: (value) => `${formatNumber(value)} ms`,
  isKnown: ({ members }) => members.some((member) => member[field]),
});

const metrics: Metric[] = [
  { title: 'Writes per second', read: (sample, previous) => writeRate(sample, previous) ?? null, format: formatNumber },
  timingMetric('Mean fsync time', 'fsync'),
  timingMetric('Mean commit time', 'commit'),
  {
    title: 'Database size',
    perMember: true,
    read: (sample, _, member) => findMember(sample, member)?.size ?? null,
    format: formatSize,
    ticks: powersOfTwo,
  },
  {
    title: 'Leader changes',
    stepped: true,
    read: (sample) => sample.leaderChanges,
    format: String,
    ticks: powersOfTwo,
  },
];

// These colors are legible in both themes, so a canvas need not be redrawn when the theme changes.
const memberColors = [
  '#3584e4',
  '#d97706',
  '#a35fd9',
  '#119c8d',
  '#db5297',
  '#7d9422',
  '#a9744f',
  '#6b76e8',
  '#1b9cc4',
];
const neutralColor = '#788390';
export const memberColor = (index: number) => memberColors[index % memberColors.length];

export function Charts({ samples }: { samples: Sample[] }) {
  return (
    <>
      {metrics
        .filter(({ isKnown }) => !isKnown || samples.some(isKnown))
        .map((metric) => (
          <Chart key={metric.title} metric={metric} samples={samples} />
        ))}
    </>
  );
}

const height = 116;
const minSeconds = 15;

function plotOptions({ perMember, stepped, format, ticks }: Metric, names: string[]): Omit<uPlot.Options, 'width'> {
  const axis = { stroke: neutralColor, font: '11px system-ui, sans-serif', ticks: { show: false } };
  return {
    height,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false }, sync: { key: 'overview' } },
    scales: {
      x: { range: ({ data: [times] }) => [times[0], Math.max(times[times.length - 1], times[0] + minSeconds)] },
      y: { range: (_, __, max) => [0, (max || 1) * 1.15] },
    },
    axes: [
      { ...axis, size: 22, space: 70, grid: { show: false }, values: (_, all) => all.map((t) => formatTime(t * 1000)) },
      {
        ...axis,
        size: 56,
        space: 22,
        grid: { stroke: `${neutralColor}30`, width: 1 },
        values: (_, all) => all.map(format),
        ...(ticks && { incrs: ticks }),
      },
    ],
    series: [
      {},
      ...names.map((_, i) => ({
        width: 1.5,
        // The points show a single write to an idle cluster, which has no line.
        points: { show: !!perMember, size: 3, width: 0, fill: memberColor(i) },
        ...(perMember ? { stroke: memberColor(i) } : { stroke: neutralColor, fill: `${neutralColor}28` }),
        ...(stepped && { paths: uPlot.paths.stepped!({ align: 1 }) }),
      })),
    ],
  };
}

function Chart({ metric, samples }: { metric: Metric; samples: Sample[] }) {
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot>(null);
  const [cursor, setCursor] = useState<number | null | undefined>(null);
  const names = metric.perMember ? samples.at(-1)!.members.map(({ name }) => name) : [''];
  const lines = names.map((name) =>
    samples.map((sample, i) => metric.read(sample, sample.afterGap ? undefined : samples[i - 1], name)),
  );
  const data: uPlot.AlignedData = [samples.map(({ seconds }) => seconds), ...lines];
  useLayoutEffect(() => {
    const element = container.current!;
    const hooks = { setCursor: [({ cursor }: uPlot) => setCursor(cursor.idx)] };
    const chart = new uPlot({ ...plotOptions(metric, names), width: element.clientWidth, hooks }, data, element);
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    plot.current = chart;
    return () => {
      observer.disconnect();
      chart.destroy();
    };
  }, [names.length]);
  useLayoutEffect(() => plot.current!.setData(data), [samples]);
  // The caption shows the highest value under the pointer, or else in the latest sample.
  const values = lines.map((line) => line.at(cursor ?? -1) ?? -1);
  const highest = Math.max(...values);
  const isIdle = lines.some((line) => line.at(cursor ?? -1) === undefined);
  return (
    <figure class="chart">
      <figcaption class="bar">
        <h2>{metric.title}</h2>
        <span>
          {highest >= 0 && names.length > 1 && <small>{names[values.indexOf(highest)]}</small>}
          {highest >= 0 ? metric.format(highest) : isIdle ? 'idle' : '–'}
        </span>
      </figcaption>
      <div ref={container} style={{ height: `${height}px` }} aria-hidden="true" />
    </figure>
  );
}
