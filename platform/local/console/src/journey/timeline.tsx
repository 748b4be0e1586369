// Runs over time. Each kind of bar has a height and a shape of its own, so that it can be read without colours.
import type { JSX } from "preact";
import { exact, moment, plural } from "../data/format.ts";
import { CAUSES } from "./parts.tsx";
import type { Period } from "./types.ts";

const KINDS = {
  good: "Passed",
  flaky: "Flaky",
  mixed: "Some failed",
  bad: "Failed",
  runner: "Runner fault",
  script: "Script error",
  none: "No runs",
};
export type Kind = keyof typeof KINDS;
const WORDS = Object.values(CAUSES).map(([, word]) => word.toLowerCase());

function kindOf([passed, flaky, failed, runner, script]: number[]): Kind {
  if (failed) return passed || flaky ? "mixed" : "bad";
  return script ? "script" : runner ? "runner" : flaky ? "flaky" : passed ? "good" : "none";
}

function describe(counts: number[]): string {
  return counts.flatMap((count, at) => (count ? [`${WORDS[at]}: ${exact(count)}`] : [])).join(", ") || "no runs";
}

/** `pick` returns the address of a bar's runs. It is for the mouse; the list of runs has the same as filters. */
export function Timeline(props: {
  bars: number[][];
  period: Period;
  pick: (from: number, to: number) => string;
}): JSX.Element {
  const { first_bar, bar_ms } = props.period;
  const sums = WORDS.map((_, at) => props.bars.reduce((sum, bar) => sum + (bar[at] ?? 0), 0));
  const label = `${plural(
    sums.reduce((sum, count) => sum + count),
    "run",
  )} over time; ${describe(sums)}`;
  return (
    <div class="timeline pick" role="img" aria-label={label}>
      {props.bars.map((bar, at) => {
        const start = first_bar + at * bar_ms;
        return (
          <i
            key={start}
            class={kindOf(bar)}
            // Formatting the times of all bars would take most of the time of drawing 100 journeys.
            onPointerEnter={(event) => (event.currentTarget.title = `${moment(start)}: ${describe(bar)}`)}
            onClick={() => (location.hash = props.pick(start, start + bar_ms))}
          />
        );
      })}
    </div>
  );
}

export function Axis({ period }: { period: Period }): JSX.Element {
  return (
    <div class="timeline-axis">
      <span>{moment(period.from)}</span>
      <span>{moment(period.to)}</span>
    </div>
  );
}

export function Legend({ kinds = KINDS }: { kinds?: Partial<Record<Kind, string>> }): JSX.Element {
  return (
    <ul class="timeline-legend" aria-label="Legend">
      {Object.entries(kinds).map(([kind, label]) => (
        <li key={kind}>
          <span class="timeline" aria-hidden="true">
            <i class={kind} />
          </span>
          {label}
        </li>
      ))}
    </ul>
  );
}
