// Small pieces that every page is made of.
import { useSignal } from "@preact/signals";
import { type ComponentChildren, type JSX, toChildArray } from "preact";
import type { AskError } from "../data/api.ts";
import { hue } from "../data/contents.ts";
import { exact, full, moment } from "../data/format.ts";
import type { Live } from "../data/live.ts";
import type { Muting, SloState, State } from "../data/types.ts";

type Tone = "ok" | "warn" | "bad" | "none" | "odd";
/** The colour, the word and the sign of a badge. */
export type Look = [Tone, string, string];

const STATES: Record<State | SloState, Look> = {
  OK: ["ok", "OK", "✓"],
  WARN: ["warn", "Warn", "!"],
  ALERT: ["bad", "Alert", "▲"],
  "NO DATA": ["none", "No data", "○"],
  "NOT EVALUATED": ["odd", "Not evaluated", "?"],
  ok: ["ok", "Met", "✓"],
  warning: ["warn", "At risk", "!"],
  breached: ["bad", "Breached", "▲"],
  no_data: ["none", "No data", "○"],
};

/** A state in colour, sign and word: colour alone says nothing to many. */
export function Badge({ state, text }: { state: State | SloState; text?: string }): JSX.Element {
  const [tone, word, sign] = STATES[state];
  return <SignBadge look={[tone, text ?? word, sign]} />;
}

export function SignBadge({ look: [tone, word, sign] }: { look: Look }): JSX.Element {
  return (
    <span class={`badge ${tone}`}>
      <span aria-hidden="true">{sign}</span> {word}
    </span>
  );
}

export function Muted({ muted }: { muted: Muting }): JSX.Element | null {
  return muted && <span class="badge odd">Muted {muted.until ? `until ${moment(muted.until)}` : "without end"}</span>;
}

/** An entry of a description list, left out if it has no value. */
export function Fact({ name, children }: { name: string; children?: ComponentChildren }): JSX.Element | null {
  if (toChildArray(children).every((child) => child === "")) return null;
  return (
    <div>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

/** A sentence of the backend, which has names between backticks. */
export function Quoted({ text }: { text: string }): JSX.Element {
  return <>{text.split("`").map((part, at) => (at % 2 ? <code>{part}</code> : part))}</>;
}

export function Time({ at, ms = false }: { at: number | null; ms?: boolean }): JSX.Element {
  if (at === null) return <span class="muted">–</span>;
  return (
    <time dateTime={full(at)} title={full(at)}>
      {moment(at, ms)}
    </time>
  );
}

/** A service's name with its colour, the same on every page. */
export function ServiceName({ name }: { name: string }): JSX.Element {
  return (
    <span class="service">
      <i class={`hue${hue(name)}`} aria-hidden="true" />
      <span>{name}</span>
    </span>
  );
}

export function Panel(props: {
  title?: ComponentChildren;
  aside?: ComponentChildren;
  children: ComponentChildren;
  class?: string;
}): JSX.Element {
  return (
    <section class={`panel ${props.class ?? ""}`}>
      {(props.title || props.aside) && (
        <header>
          {props.title && <h2>{props.title}</h2>}
          {props.aside && <div class="aside">{props.aside}</div>}
        </header>
      )}
      {props.children}
    </section>
  );
}

export function Empty({ title, children }: { title: string; children?: ComponentChildren }): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children && <p>{children}</p>}
    </div>
  );
}

export function Failed({ error, stale }: { error: AskError; stale: boolean }): JSX.Element {
  return (
    <div class="failed" role="alert">
      <strong>{stale ? "This data is out of date." : "Cannot load this page."}</strong> {error.message}
    </div>
  );
}

/** Show what was answered; or that it is awaited; or why there is nothing. */
export function Loaded<T>({
  live,
  children,
}: {
  live: Live<T>;
  children: (data: T) => ComponentChildren;
}): JSX.Element {
  return (
    <>
      {live.error && <Failed error={live.error} stale={live.data !== null} />}
      {live.data !== null && <div class={live.stale && !live.error ? "stale" : ""}>{children(live.data)}</div>}
      {live.data === null && !live.error && (
        <div class="loading" role="status">
          <span class="hidden">Loading</span>
          <i />
          <i />
          <i />
        </div>
      )}
    </>
  );
}

/** A disclosure whose content is only rendered while it is open. `open` holds until the reader chooses. */
export function Fold(props: {
  summary: ComponentChildren;
  open?: boolean;
  class?: string;
  children: ComponentChildren;
}): JSX.Element {
  const chosen = useSignal<boolean | null>(null);
  const open = chosen.value ?? props.open ?? false;
  const toggle = (event: Event): void => {
    event.preventDefault();
    chosen.value = !open;
  };
  return (
    <details class={props.class ?? "fold"} open={open}>
      <summary onClick={toggle}>{props.summary}</summary>
      {open && props.children}
    </details>
  );
}

/** The first items of a long list, and a button for more. */
export function Limited<T>({
  items,
  limit,
  children,
}: {
  items: T[];
  limit: number;
  children: (shown: T[]) => ComponentChildren;
}): JSX.Element {
  const shown = useSignal(limit);
  return (
    <>
      {children(items.slice(0, shown.value))}
      {items.length > shown.value && (
        <button type="button" class="more" onClick={() => (shown.value *= 4)}>
          Show more ({exact(items.length - shown.value)} hidden)
        </button>
      )}
    </>
  );
}

/** The button that loads the next page of a list. */
export function NextPage({
  label,
  more,
  problem,
}: {
  label: string;
  more: (() => Promise<void>) | null;
  problem: string;
}): JSX.Element {
  return (
    <>
      {problem && (
        <p class="bad-text" role="alert">
          {problem}
        </p>
      )}
      {more && (
        <button type="button" class="more" onClick={() => void more()}>
          {label}
        </button>
      )}
    </>
  );
}

export function Tags({ tags }: { tags: string[] }): JSX.Element {
  return (
    <ul class="tags">
      {tags.map((tag) => (
        <li key={tag}>{tag}</li>
      ))}
    </ul>
  );
}

export function Waiting({ count, release }: { count: number; release: () => void }): JSX.Element | null {
  if (count === 0) return null;
  return (
    <button type="button" class="waiting" onClick={release}>
      ↑ {count} newer
    </button>
  );
}

/** A line of small bars: how something went, at a glance. Its numbers stand beside it. */
export function Spark({ values, service }: { values: number[]; service: string }): JSX.Element {
  const most = Math.max(1, ...values);
  const width = 100 / Math.max(values.length, 1);
  return (
    <svg class="spark" viewBox="0 0 100 24" preserveAspectRatio="none" aria-hidden="true">
      {values.map((value, at) => {
        const height = value === 0 ? 0 : Math.max((value / most) * 23, 1.5);
        return (
          <rect
            key={at}
            class={`hue${hue(service)}`}
            x={at * width}
            y={24 - height}
            width={width * 0.72}
            height={height}
          />
        );
      })}
    </svg>
  );
}

/** How much of something is left or used, from 0 to 100. */
export function Meter({ value, tone, label }: { value: number; tone: Tone; label: string }): JSX.Element {
  const shown = Math.min(Math.max(value, 0), 100);
  return (
    <span class={`meter ${tone}`} role="img" aria-label={label}>
      <i style={{ width: `${shown}%` }} />
    </span>
  );
}

export function budgetTone(left: number | null): Tone {
  if (left === null) return "none";
  return left <= 0 ? "bad" : left < 25 ? "warn" : "ok";
}

export function errorTone(share: number): string {
  return share === 0 ? "muted" : share < 0.01 ? "warn-text" : "bad-text";
}
