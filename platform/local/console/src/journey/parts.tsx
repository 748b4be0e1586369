// States, causes and figures of journeys, in the same words on every page.
import type { JSX } from "preact";
import { NONE, percent } from "../data/format.ts";
import { link } from "../data/router.ts";
import { type Look, SignBadge } from "../ui/parts.tsx";
import type { JourneyState, RunCause } from "./types.ts";

/** In the order of the list: what needs attention comes first. */
export const STATES: Record<JourneyState, Look> = {
  failing: ["bad", "Failing", "▲"],
  degraded: ["warn", "Partly failing", "!"],
  no_answer: ["odd", "No answer", "?"],
  stopped: ["none", "Stopped", "○"],
  passing: ["ok", "Passing", "✓"],
};

/** In the order of the numbers of a timeline's bar. */
export const CAUSES: Record<RunCause, Look> = {
  passed: ["ok", "Passed", "✓"],
  flaky: ["warn", "Flaky", "!"],
  failed: ["bad", "Failed", "▲"],
  runner_fault: ["odd", "Runner fault", "?"],
  script_error: ["odd", "Script error", "?"],
};

export function StateBadge({ state }: { state: JourneyState }): JSX.Element {
  return <SignBadge look={STATES[state]} />;
}

export function CauseBadge({ cause }: { cause: RunCause }): JSX.Element {
  return <SignBadge look={CAUSES[cause]} />;
}

/** Rounded down, so that 100 % means no failure. */
export function availability(share: number | null): string {
  return share === null ? NONE : percent(Math.floor(share * 10_000 + 1e-9) / 100);
}

/** A link for a web address. Any other text, such as a `javascript:` URL, stays text. */
export function Runbook({ url, label = "Open" }: { url: string; label?: string }): JSX.Element {
  if (!/^https?:\/\/\S+$/i.test(url)) return <span class="muted">{url || NONE}</span>;
  return (
    <a href={url} target="_blank" rel="noopener noreferrer">
      {label}
    </a>
  );
}

/** The journey that the first tag `journey:NAME` names, and its environment if a tag names that. */
export function findJourney(tags: string[]): { name: string; href: string } | null {
  const value = (key: string): string | undefined => tags.find((tag) => tag.startsWith(key))?.slice(key.length);
  const name = value("journey:");
  return name ? { name, href: link(["journeys", name], { env: value("env:") }) } : null;
}
