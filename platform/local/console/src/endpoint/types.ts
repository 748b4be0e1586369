// The analysis of `sightline_investigation.spans.endpoints.model`.
import type { Requests } from "../service/types.ts";

export interface Part {
  kind: "query" | "cache" | "message" | "call" | "connection" | "template" | "own";
  name: string | null;
  callee: string | null;
  callee_title: string | null;
  table: string | null;
  is_read: boolean;
  is_endpoint: boolean;
  key: number;
}

export interface Example {
  trace_id: string;
  span_id: string;
}

export interface PartTime {
  part: Part;
  share: number;
  mean_ms: number;
  total_ms: number;
  calls: number | null;
  p95_ms: number;
  example: Example;
  repeat: { times: number; origins: string[]; example: Example } | null;
}

export interface Contrast {
  before_ms: number;
  after_ms: number;
  parts: { part: Part; before_ms: number; after_ms: number; before_calls: number | null; after_calls: number | null }[];
  example: Example;
}

export interface Version extends Requests {
  name: string | null;
  total_ms: number;
}

export interface Analysis {
  summary: string[];
  version: Version;
  baseline: Version | null;
  versions: Version[];
  analysed: number;
  parts: PartTime[];
  release: Contrast | null;
  slowest: Contrast | null;
}
