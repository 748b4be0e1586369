import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { dataEnd } from "../data/contents.ts";
import { moment } from "../data/format.ts";
import { type Range, WINDOWS, moments } from "../data/range.ts";
import { place, setQuery } from "../data/router.ts";

/** Choose how far back a page looks, or two fixed moments. */
export function RangePicker({ range }: { range: Range }): JSX.Element {
  const editing = useSignal(false);
  const opener = useRef<HTMLButtonElement>(null);
  const close = (): void => {
    editing.value = false;
    opener.current?.focus();
  };
  const fixed = range.to !== dataEnd.value || (range.from !== null && place.value.query.has("from"));
  const shift = (sign: number): void => {
    const length = range.window * 1000;
    const to = moments(range).to + sign * length;
    // Within a tenth of its length from the newest data, the range follows the data again.
    const latest = to > (dataEnd.value ?? Date.now()) - length / 10;
    setQuery(
      latest && sign > 0 ? { window: range.window, from: null, to: null } : { window: null, from: to - length, to },
    );
  };
  return (
    <div class="range" role="group" aria-label="Time window">
      {fixed && (
        <span class="chosen">
          {moment(range.from)} – {moment(range.to)}
        </span>
      )}
      <button type="button" aria-label="Earlier" title="Earlier" onClick={() => shift(-1)}>
        ‹
      </button>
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
      <button type="button" ref={opener} aria-expanded={editing.value} onClick={() => (editing.value = !editing.value)}>
        Custom
      </button>
      <button type="button" aria-label="Later" title="Later" disabled={!fixed} onClick={() => shift(1)}>
        ›
      </button>
      {editing.value && <Custom key={String(place.value.query)} range={range} close={close} />}
    </div>
  );
}

/** Two moments in the time zone of the browser. */
function Custom({ range, close }: { range: Range; close: () => void }): JSX.Element {
  const write = (at: number): string =>
    (new Date(at - new Date(at).getTimezoneOffset() * 60_000).toJSON() ?? "").slice(0, 19);
  const fields = { From: useSignal(write(moments(range).from)), To: useSignal(write(moments(range).to)) };
  const from = Date.parse(fields.From.value);
  const to = Date.parse(fields.To.value);
  const problem = !(from > 0 && to > 0)
    ? "Enter two dates with times."
    : from >= to
      ? "The start must be before the end."
      : "";
  const apply = (event: Event): void => {
    event.preventDefault();
    setQuery({ window: null, from, to });
    close();
  };
  return (
    <form class="filters panel" onSubmit={apply} onKeyDown={(event) => event.key === "Escape" && close()}>
      {Object.entries(fields).map(([label, field]) => (
        <label key={label} class="wide">
          <span>{label} (local time)</span>
          <input
            type="datetime-local"
            step={1}
            value={field.value}
            onInput={(event) => (field.value = event.currentTarget.value)}
          />
        </label>
      ))}
      <button type="submit" disabled={problem !== ""}>
        Apply
      </button>
      <span class="bad-text" role="status">
        {problem}
      </span>
    </form>
  );
}
