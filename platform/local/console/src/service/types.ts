import type { ServiceMap } from "../data/types.ts";

/** On a service's page, `to_title` has a store's kind and name. */
export type Edge = ServiceMap["edges"][number] & { to_title?: string };

export interface Requests {
  requests: number;
  errors: number;
  p50_ms: number;
  p95_ms: number;
}

export interface EndpointRow extends Requests {
  resource: string;
  time_ms: number;
  /** Its medians, and the version if they are those of two versions. */
  slower: { before_ms: number; after_ms: number; version: string | null } | null;
}

export interface StatementRow {
  statement: string;
  calls: number;
  errors: number;
  time_ms: number;
  p95_ms: number;
  callers: string[];
  trace_id: string;
  span_id: string;
}

export interface Neighbours {
  callers: Edge[];
  dependencies: (Edge & { time_ms: number })[];
  /** Of a store, or the operations of a host; the worst first, by time or by errors. */
  statements: StatementRow[];
  statement_count: number;
}

export interface ServicePage {
  service: string;
  now: number;
  window_s: number;
  width_s: number;
  /** Second, requests, errors, p50, p95, p99 in milliseconds. */
  points: [number, number, number, number, number, number][];
  /** The worst first, by time or by errors. */
  endpoints: EndpointRow[];
  endpoint_count: number;
  /** The duration of all requests together. */
  time_ms: number;
  versions: (Requests & { version: string | null; first_seen: number; last_seen: number })[];
  deployments: { at: number; version: string | null; source: "spans" | "dora" }[];
  error_groups: {
    error: string;
    resource: string;
    traces: number;
    first: number;
    last: number;
    trace_id: string;
    span_id: string;
  }[];
  more_error_groups: boolean;
}
