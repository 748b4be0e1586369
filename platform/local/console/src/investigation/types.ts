// The report of `sightline_investigation.model`.

export type Unit = "ratio" | "ms" | "per_second" | "per_request" | "cores" | "bytes";

export interface Period {
  start: number;
  end: number;
}

export interface Series {
  title: string;
  unit: Unit;
  start: number;
  step: number;
  values: (number | null)[];
}

export interface Change {
  text: string;
  before: number | null;
  after: number | null;
  unit: Unit;
}

export interface RankedCause {
  service: string;
  title: string;
  changes: Change[];
  path: string[];
  tags: { key: string; value: string; bad: number; others: number }[];
  trace: {
    trace_id: string;
    span_id: string;
    service: string;
    resource: string;
    at: number;
    duration_ms: number;
    error: string;
  } | null;
  log: { at: number; service: string; level: string; message: string; trace_id: string } | null;
  charts: Series[];
}

export interface Requests {
  count: number;
  errors: number;
  per_second: number;
  latency_ms: number | null;
}

export interface Impact {
  service: string;
  before: Requests | null;
  after: Requests;
  charts: Series[];
}

export interface Report {
  verdict: "cause" | "unchanged" | "unknown";
  env: string;
  window: Period;
  baseline: Period | null;
  onset: number | null;
  impact: Impact[];
  causes: RankedCause[];
  affected: string[];
  missing: { signal: string; reason: string }[];
  timeline: { at: number; kind: string; text: string; service: string }[];
}
