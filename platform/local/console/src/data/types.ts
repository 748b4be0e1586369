// The console's API as `sightline_local.web` and `sightline_local.reads` answer it.
import type { CauseKind, NearbyChange, OtherChange, Summary, Symptom, Verdict } from "../investigation/types.ts";

export type State = "OK" | "WARN" | "ALERT" | "NO DATA" | "NOT EVALUATED";
export type SloState = "ok" | "warning" | "breached" | "no_data";

/** Null if it notifies. `until` is null if the downtime has no end. */
export type Muting = { until: number | null } | null;

export interface Service {
  service: string;
  source: string[];
  requests: number;
  rate_per_s: number;
  active_s: number;
  silent_s: number;
  errors: number;
  error_ratio: number;
  p50_ms: number;
  p95_ms: number;
  p99_ms: number;
  spark: number[];
}

export interface SloRow {
  id: string;
  name: string;
  target: number;
  timeframe: string;
  sli: number | null;
  budget_remaining: number | null;
  state: SloState;
  not_evaluated: string | null;
  tags: string[];
  alerting: string[];
  /** Whether one of those monitors pages. */
  paging: boolean;
  muted: Muting;
  /** From its first data in the timeframe to its last; null if that is nearly all of it, or without data. */
  partial_data_s: number | null;
}

export interface Overview {
  now: number;
  window_s: number;
  services: Service[];
  slos: SloRow[];
  monitors: Record<State, number>;
}

export interface Counter {
  received: number;
  stored: number;
  dropped: number;
  rejected: number;
}

export interface Counters {
  protocols: Record<string, Counter>;
  /** The last reasons of each protocol. */
  rejections: Record<string, string[]>;
  store: { lost: number; failed_writes: number; last_failure: string };
  evaluator: { runs: number; failed: number; last_ms: number; every_s: number; last_error: string };
}

/** What selects the traces behind an alert; `from` and `to` in milliseconds. */
export interface Evidence {
  from: number;
  to: number;
  service?: string;
  route?: string;
  traffic?: string;
  error?: boolean;
  min_ms?: number;
}

export interface BurnWindow {
  window: string;
  good: number | null;
  bad: number | null;
  total: number | null;
  error_ratio: number | null;
  burn_rate: number | null;
}

export interface Burn {
  monitor_id: number;
  monitor_name: string;
  query: string;
  threshold: number;
  target: number;
  budget: number;
  state: State;
  since: number | null;
  muted: Muting;
  long: BurnWindow;
  short: BurnWindow;
  /** The composite monitor that notifies for it. */
  part_of?: Pick<Burn, "monitor_id" | "monitor_name" | "state" | "since" | "muted"> | null;
}

export interface SloStatus {
  timeframe: string;
  target: number;
  good: number | null;
  total: number | null;
  sli: number | null;
  budget_remaining: number | null;
  state: SloState;
}

export interface SloPage {
  slo: { id: string; name: string; description?: string | null; tags: string[]; timeframe: string };
  row: SloRow;
  statuses: SloStatus[];
  burn: Burn[];
  series: { interval_s: number; points: [number, number | null, number | null][] };
  budget_series: [number, number][];
  evidence: Evidence | null;
}

export interface Unit {
  name: string;
  per: string;
  currency: string;
  /** Whether the points of its query add up to the total of their time. */
  adds_up?: boolean;
}

/** What a monitor compares with its thresholds; `value` is null without data. */
export interface Measurement {
  value: number | null;
  counted_as_zero: boolean;
  unit: Unit;
  aggregator: string;
  window: { length_s: number; cumulative: string; shift_s: number };
  comparator: ">" | ">=" | "<" | "<=" | "==" | "!=";
  critical: number;
  warning: number | null;
  critical_recovery: number | null;
  warning_recovery: number | null;
}

export interface GroupState {
  group: string[];
  state: State;
  since: number | null;
  reason: string;
  measurement: Measurement | null;
  muted: Muting;
}

export interface MonitorRow extends GroupState {
  is_part: boolean;
  /** The last evaluation. */
  at: number | null;
  id: number;
  name: string;
  type: string;
  tags: string[];
  slo_id: string | null;
  slo_name: string | null;
  service: string | null;
}

export interface Origin {
  service: string;
  resource: string;
  at: number;
  duration_ms: number;
  trace_id: string | null;
  span_id: string | null;
  error: string;
  log: LogRow | null;
}

export interface Cause extends Origin, Verdict {
  kind: "error" | "slow";
  cause_kind: CauseKind;
  symptoms: Symptom[];
  other_changes: OtherChange[];
  summary: Summary;
  nearby_changes: NearbyChange[];
  /** The newest error of the service, if it is another one than the first. */
  latest: Origin | null;
}

export interface Incident {
  id: string;
  env: string | null;
  service: string | null;
  state: State;
  since: number;
  slos: { id: string; name: string; since: number }[];
  cause: Cause | null;
  alerts: MonitorRow[];
}

export interface Transition {
  at: number;
  group: string[];
  from: State;
  to: State;
  reason: string;
  values: Record<string, unknown>;
  notified: boolean;
}

export interface MonitorPage extends GroupState {
  monitor: { id: number; name: string; type: string; query: string; message: string; tags: string[] };
  groups: (GroupState & { evidence: Evidence })[];
  group_count: number;
  parts: MonitorRow[];
  /** The composite monitor that notifies for it. */
  part_of: MonitorRow | null;
  /** Rendered for the current state, or else as if it alerted. */
  message: { text: string; is_current: boolean };
  can_mute: boolean;
  /** The active downtimes that are for this monitor alone, and do not recur. */
  own_downtimes: string[];
  metric_query: string | null;
  cause: Cause | null;
  evaluation: { at: number | null; reason: string; values: Record<string, unknown> };
  transitions: Transition[];
  slo_id: string | null;
  slo_name: string | null;
  evidence: Evidence;
}

export interface TraceRow {
  trace_id: string;
  root_service: string;
  root_name: string;
  resource: string;
  start: number;
  duration_ms: number;
  spans: number;
  services: string[];
  /** The outcome of the request; `outcome_of` is its service if it is not the root. */
  error: boolean;
  status_code: number | null;
  outcome_of: string | null;
  /** Whether any span has failed. */
  has_errors: boolean;
  fault: string | null;
}

export interface Span {
  span_id: string;
  parent_id: string | null;
  service: string;
  name: string;
  resource: string;
  type: string;
  kind: string;
  start_offset_ns: number;
  duration_ns: number;
  error: boolean;
  status_code: number | null;
  source: string;
  tags: Record<string, unknown>;
  /** The store or host that it calls, or else the service whose work it is. */
  owner: string;
  /** Whether the request waited for it. */
  critical: boolean;
  /** One key for the spans that repeat. */
  fold: string | null;
}

export interface LogRow {
  at: number;
  at_ns: string;
  service: string;
  level: string;
  message: string;
  trace_id: string | null;
  span_id: string | null;
  attributes: Record<string, unknown>;
  /** The request during which it was written, by its span. */
  request?: { method: string | null; route: string | null; status: number | null; error: string } | null;
}

export interface TracePage {
  trace_id: string;
  start_ns: string;
  duration_ns: number;
  services: string[];
  spans: Span[];
  logs: LogRow[];
  shares: { owner: string; share: number }[];
  missing_parents: string[];
}

export interface LogsPage {
  logs: (LogRow & { id: string })[];
  next: string | null;
  histogram: [number, number, number][];
  truncated: boolean;
}

export type NodeKind = "service" | "database" | "queue" | "external";

export interface ServiceMap {
  /** `service` is unique; `name` is what an investigation calls the node. */
  nodes: {
    service: string;
    name: string;
    kind: NodeKind;
    system: string | null;
    requests: number;
    errors: number;
    unanswered: number;
  }[];
  edges: {
    from: string;
    to: string;
    from_kind: NodeKind;
    to_kind: NodeKind;
    calls: number;
    errors: number;
    unanswered: number;
    p95_ms: number;
  }[];
}

export interface EventRow {
  id: number | string;
  at: number;
  title: string;
  /** Its text, rendered and sanitised by the backend. */
  html: string;
  kind: string;
  monitor_id: string | null;
  state: State | null;
  tags: string[];
}

export interface Metric {
  name: string;
  type: "count" | "rate" | "gauge" | "distribution";
  unit: string | null;
  description: string | null;
}

export interface MetricTag {
  key: string;
  values: string[];
  count: number;
}

export interface BoardRow {
  id: string;
  title: string;
  description: string | null;
  modified_at: string;
}

export interface BoardQuery {
  name?: string;
  query?: string;
  data_source?: string;
  aggregator?: string;
  search?: { query?: string };
  group_by?: { facet: string }[];
}

export interface BoardFormula {
  formula: string;
  alias?: string;
  limit?: { count?: number; order?: string };
  number_format?: { unit?: { unit_name?: string; per_unit_name?: string; label?: string } };
}

export interface BoardRequest {
  queries?: BoardQuery[];
  formulas?: BoardFormula[];
  sort?: { count?: number; order_by?: { order?: string }[] };
  aggregator?: string;
  display_type?: string;
  q?: string;
  metadata?: { expression: string; alias_name?: string }[];
  columns?: { field: string; width?: string }[];
  query?: { data_source: string; query?: string; query_string?: string; sort?: { column: string; order: string } };
}

export interface Definition {
  type: string;
  title?: string;
  content?: string;
  url?: string;
  hide_total?: boolean;
  slo_id?: string;
  precision?: number;
  custom_unit?: string;
  markers?: { value: string; label?: string; display_type?: string }[];
  requests?: BoardRequest[];
  widgets?: Widget[];
}

export interface Widget {
  id: number;
  definition: Definition;
  layout?: { x: number; y: number; width: number; height: number };
}

export interface TemplateVariable {
  name: string;
  prefix?: string | null;
  default?: string;
  defaults?: string[];
  available_values?: string[] | null;
}

export interface Board {
  id: string;
  title: string;
  description: string | null;
  template_variables: TemplateVariable[] | null;
  widgets: Widget[];
}
