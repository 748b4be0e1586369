import type { JSX } from "preact";
import { dataEnd } from "../data/contents.ts";
import { moment } from "../data/format.ts";
import { type Range, WINDOWS, moments } from "../data/range.ts";
import { setQuery } from "../data/router.ts";

/** Choose how far back a page looks; two fixed moments, as an alert's link sets them, can be let go of. */
export function RangePicker({ range }: { range: Range }): JSX.Element {
  const fixed = range.to !== dataEnd.value;
  const shift = (sign: number): void => {
    const length = range.window * 1000;
    const to = moments(range).to + sign * length;
    // Within a tenth of its length from the newest data, the range follows the data again.
    const latest = to > (dataEnd.value ?? Date.now()) - length / 10;
    setQuery(latest && sign > 0 ? { window: range.window, from: null, to: null } : { window: null, from: to - length, to });
  };
  return (
    <div class="range" role="group" aria-label="Time window">
      {fixed && (
        <span class="chosen">
          {moment(range.from)} – {moment(range.to)}
        </span>
      )}
      <button type="button" aria-label="Earlier" title="Earlier" onClick={() => shift(-1)}>‹</button>
      {WINDOWS.map(([seconds, label]) => (
        <button
          key={seconds}
          type="button"
          aria-pressed={!fixed && range.window === seconds}
          onClick={() => setQuery({ window: seconds, from: null, to: null })}
        >
          {label}
        </button>
      ))}
      <button type="button" aria-label="Later" title="Later" disabled={!fixed} onClick={() => shift(1)}>›</button>
    </div>
  );
}
