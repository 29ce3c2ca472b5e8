// The parts that the axis of revisions and the axis of time share.

type Counts = { puts: number; deletes: number };

// findScale returns the largest count of each kind. They are separate, or a busy cluster would hide every deletion.
export function findScale(bins: Counts[]): Counts {
  return { puts: Math.max(...bins.map(({ puts }) => puts)), deletes: Math.max(...bins.map(({ deletes }) => deletes)) };
}

// Bars draws one bin. A single key stays visible.
export function Bars({ bin, scale }: { bin: Counts; scale: Counts }) {
  return (
    <>
      {(['puts', 'deletes'] as const).map((kind) => (
        <span key={kind}>
          <i class={kind} style={{ height: bin[kind] ? `max(2px, ${(100 * bin[kind]) / scale[kind]}%)` : 0 }} />
        </span>
      ))}
    </>
  );
}

export function Legend({ scale }: { scale: Counts }) {
  return (
    <>
      <span class="puts">keys written (up to {scale.puts.toLocaleString('en')})</span>
      <span class="deletes">keys deleted (up to {scale.deletes.toLocaleString('en')})</span>
    </>
  );
}
