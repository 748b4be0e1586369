// Security incidents, as the backend returns them. Times are Unix seconds.

export type Severity = "critical" | "high" | "medium";
export type Status = "raised" | "shadow" | "over-budget" | "suppressed";
export type VerdictName = "attack" | "expected" | "false-positive";

export interface Technique {
  id: string;
  name: string;
  tactic: string;
}

export interface Signed {
  author: string;
  note: string;
  at: number;
}

export interface Verdict extends Signed {
  verdict: VerdictName;
  revision: number;
}

export interface Step {
  start: number;
  end: number;
  source: string;
  action: string;
  does: string;
  outcome: string;
  count: number;
  targets: string[];
  target_count: number;
  place: string;
  address: string;
  agent: string;
  via: string[];
  marks: string[];
  technique: Technique | null;
  first_seen: boolean;
  score: number;
  event_id: string;
  origin: string;
  parameters: string;
}

export interface IncidentRow {
  id: string;
  revision: number;
  status: Status;
  severity: Severity;
  score: number;
  actor: string;
  kind: string;
  group: string;
  scope?: string;
  start: number;
  end: number;
  title: string;
  techniques: Technique[];
  event_count: number;
  triage: Verdict | null;
  open: boolean;
}

export interface Incident extends IncidentRow {
  reasons: { signal: string; text: string; normal: string; share: number }[];
  profile: string[];
  next_step: string;
  timeline: Step[];
}

export interface Feedback {
  id: string;
  actor: string;
  actions: string[];
  places: string[];
  marks: string[];
  expires: number;
  author: string;
  reason: string;
  incident: string;
  revoked: boolean;
  revocation?: Signed;
}

export interface IncidentPage {
  incident: Incident;
  verdicts: Verdict[];
  related: IncidentRow[];
  feedback: Feedback[];
}
