// The API of journeys as `sightline_local.web.journeys` and `status` answer it.
import type { Origin } from "../data/types.ts";

export type RunCause = "passed" | "flaky" | "failed" | "runner_fault" | "script_error";
export type JourneyState = "passing" | "degraded" | "failing" | "no_answer" | "stopped";
export type PublicState = "operational" | "degraded" | "down" | "unknown";

/** A time range in milliseconds, and its bars. */
export interface Period {
  from: number;
  to: number;
  first_bar: number;
  bar_ms: number;
}

export interface RunRow {
  run_id: string;
  at: number;
  location: string;
  cause: RunCause;
  duration_ms: number;
  reason: string | null;
  error: string | null;
}

export interface Check {
  summary: string;
  kind: string;
  every_s: number;
  budget_s: number;
  tags: string[];
  owner: string;
  runbook: string;
}

export interface Counts {
  /** For each bar, the number of runs that passed, were flaky, failed, had a runner fault, and had a script error. */
  timeline: number[][];
  good: number;
  flaky: number;
  bad: number;
  no_answer: number;
  availability: number | null;
}

export interface Location {
  name: string;
  state: JourneyState;
  last: RunRow | null;
}

export interface Journey<Place = Location> extends Check, Counts {
  name: string;
  env: string;
  state: JourneyState;
  last: RunRow;
  locations: Place[];
  p50_ms: number | null;
  p95_ms: number | null;
}

export interface JourneyList extends Period {
  journeys: Journey[];
}

export interface JourneyDetail extends Period {
  journey: Journey<Location & Counts>;
  envs: string[];
  /** Second, median and p95 in milliseconds. */
  durations: [number, number, number][];
}

export interface Step {
  name: string;
  start_ms: number;
  duration_ms: number;
  error: string | null;
  span_id: string | null;
}

export interface RunDetails {
  target: string | null;
  error: string | null;
  element: string | null;
  status: number | null;
  url: string | null;
  place: string | null;
  tries: number | null;
  requests: number | null;
  stalled_ms: number | null;
  browser: string | null;
  trace_id: string | null;
  steps: Step[];
  /** The paths of the files at the runner, by name. */
  evidence: Record<string, string>;
  evidence_error: string | null;
}

export interface EvidenceFile {
  name: string;
  size: number;
  text: string | null;
  truncated: boolean;
}

export interface RunPage {
  run: RunRow & { journey: string; env: string };
  check: Check;
  /** Null once the record has expired. */
  details: RunDetails | null;
  files: EvidenceFile[];
  traced: boolean;
  origin: (Origin & { trace_id: string; kind: "error" | "slow" | "status" | "log"; in_step: boolean }) | null;
}

export interface Status extends Period {
  title: string;
  days: number;
  state: PublicState;
  headline: string;
  journeys: { name: string; state: PublicState; availability: number | null; history: [number, number][] }[];
}
