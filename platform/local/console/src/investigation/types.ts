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

export type Measure = "errors" | "latency";
export type CauseKind = "service" | "database" | "cache" | "queue" | "external" | "node" | "zone" | "tenant";

export interface Symptom extends Change {
  measure: Measure;
  unexplained: number;
  estimated: boolean;
}

export interface OtherChange extends Change {
  service: string;
}

export interface ChangeEvent {
  at: number;
  commit: string;
  link: string;
}

export interface NearbyChange extends ChangeEvent {
  text: string;
}

export interface Summary {
  impact: string;
  cause: string;
  action: string;
}

/** What the page and an incident's card both say of a cause. */
export interface Verdict {
  title: string;
  changes: Change[];
  share: number | null;
  measure: Measure | null;
  confidence: "likely" | "possible";
  action: string;
  statement: string;
  client: string;
  trigger: ChangeEvent | null;
  /** When its failures or slowness ended, in Unix milliseconds. */
  ended_at?: number | null;
}

export interface RankedCause extends Verdict {
  bottleneck: { service: string; endpoint: string; text: string } | null;
  service: string;
  kind: CauseKind;
  path: string[];
  tags: { key: string; value: string; bad: number; others: number; service: string }[];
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
  abandoned: number;
  refused: number;
}

export interface Impact {
  service: string;
  before: Requests | null;
  after: Requests;
  charts: Series[];
}

/** A KPI's rates a minute, in the baseline and in the window. */
export interface Loss {
  kpi: string;
  before: number;
  after: number;
}

export interface Report {
  verdict: "cause" | "unchanged" | "unknown";
  env: string;
  window: Period;
  baseline: Period | null;
  onset: number | null;
  impact: Impact[];
  losses: Loss[];
  causes: RankedCause[];
  affected: string[];
  symptoms: Symptom[];
  other_changes: OtherChange[];
  summary: Summary | null;
  nearby_changes: NearbyChange[];
  missing: { signal: string; reason: string }[];
  timeline: { at: number; kind: string; text: string; service: string }[];
}
