// From the failing step to the service in which it failed, and to that service's log line.
import type { JSX } from "preact";
import { ms } from "../data/format.ts";
import { link } from "../data/router.ts";
import { LogText } from "../ui/log.tsx";
import { Panel, ServiceName, Time } from "../ui/parts.tsx";
import type { RunPage } from "./types.ts";

const TITLES = {
  error: "Failing service",
  log: "Failing service",
  status: "Service that answered",
  slow: "Most time is spent in",
};

export function FailingService({ page }: { page: RunPage }): JSX.Element {
  const { origin } = page;
  if (!origin) {
    return (
      <Panel title="Failing service">
        <p class="muted">{explainAbsence(page)}</p>
      </Panel>
    );
  }
  const { service, trace_id, log } = origin;
  return (
    <Panel title={TITLES[origin.kind]} class="cause">
      <p>
        <a href={link(["services", service])}>
          <ServiceName name={service} />
        </a>
        <span>{origin.resource}</span>
        <span class="muted">
          {origin.kind === "slow" && `${ms(origin.duration_ms)} `}at <Time at={origin.at} ms />
        </span>
      </p>
      {(log || origin.error) && (
        <blockquote>{log ? <LogText log={log} spanError={origin.error} /> : origin.error}</blockquote>
      )}
      {!log && origin.kind === "error" && <p class="muted">The service logged no error with this trace ID.</p>}
      {!origin.in_step && (
        <p class="muted">
          This request was made by another step or try; none of the failing step explains the failure.
        </p>
      )}
      <p>
        {log && (
          <a class="button primary" href={link(["logs"], { trace_id, service, level: log.level })}>
            Open the log line
          </a>
        )}
        {page.traced && (
          <a class="button" href={link(["traces", trace_id], { span: origin.span_id })}>
            Open the trace
          </a>
        )}
        <a class="button" href={link(["logs"], { trace_id })}>
          Logs of the trace
        </a>
      </p>
    </Panel>
  );
}

function explainAbsence({ run, details, traced }: RunPage): string {
  if (run.reason === "refusal") return "The request did not reach a service.";
  if (!details?.trace_id) return "This run has no trace, so its failure cannot be followed into a service.";
  if (traced)
    return "No service reported an error in the trace of this run. A request that is still running is not in it yet.";
  return "No spans of this run's trace have arrived. The target's services must send their traces to this backend.";
}
