import type { ServiceMap } from "../data/types.ts";

export type Edge = ServiceMap["edges"][number];

export interface Requests {
  requests: number;
  errors: number;
  p50_ms: number;
  p95_ms: number;
}

export interface ServicePage {
  service: string;
  now: number;
  window_s: number;
  width_s: number;
  /** Second, requests, errors, p50, p95, p99 in milliseconds. */
  points: [number, number, number, number, number, number][];
  resources: (Requests & { resource: string })[];
  /** The duration of all requests together. */
  time_ms: number;
  versions: (Requests & { version: string | null; first_seen: number; last_seen: number })[];
  deployments: { at: number; version: string | null; source: "spans" | "dora" }[];
  callers: Edge[];
  dependencies: (Edge & { time_ms: number })[];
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
