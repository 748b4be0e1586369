// An incident: the alerts of one cause.
import type { JSX } from "preact";
import { ago, ms, plural } from "../data/format.ts";
import { link } from "../data/router.ts";
import type { Cause, Incident, Origin } from "../data/types.ts";
import { Advice, Changes, Lead, NearbyChanges, OtherChanges, Symptoms } from "../investigation/parts.tsx";
import { BEFORE_MS, Related } from "../service/related.tsx";
import { LogText } from "../ui/log.tsx";
import { Badge, Fold, Limited, ServiceName, Time } from "../ui/parts.tsx";
import { MonitorRows } from "./rows.tsx";

function titleOf({ cause, service, slos, alerts }: Incident): string {
  if (cause) return cause.title;
  return service && alerts.length > 1 ? `Alerts of ${service}` : (slos[0]?.name ?? alerts[0]?.name ?? "");
}

/** `note` stands in for a cause that has not been looked for yet. */
export function IncidentCard({ incident, note }: { incident: Incident; note: string }): JSX.Element {
  const { cause, slos, alerts } = incident;
  return (
    <article
      class={`panel incident ${incident.state === "WARN" ? "warn" : ""}`}
      aria-label={`Incident: ${titleOf(incident)}`}
    >
      <header>
        <h2>
          <Badge state={incident.state} text={incident.state === "WARN" ? "Warning" : "Incident"} /> {titleOf(incident)}
        </h2>
        <span class="muted">
          {incident.env && `env ${incident.env}, `}alerting since <Time at={incident.since} /> ({ago(incident.since)})
        </span>
        {note ? <Investigate monitor={String(alerts[0]?.id)} /> : <Investigate incident={incident.id} />}
      </header>
      <div class="halves">
        {cause && <CauseView cause={cause} />}
        {note && <p class="muted pending">{note}</p>}
        {slos.length > 0 && (
          <div>
            <h3>{plural(slos.length, "SLO")} burning</h3>
            <Limited items={slos} limit={8}>
              {(shown) => (
                <ul class="burning">
                  {shown.map((slo) => (
                    <li key={slo.id}>
                      <a href={link(["slos", slo.id])}>{slo.name}</a>
                      <span class="muted nowrap">
                        since <Time at={slo.since} />
                      </span>
                    </li>
                  ))}
                </ul>
              )}
            </Limited>
          </div>
        )}
      </div>
      <Related
        services={[cause?.cause_kind === "service" ? cause.service : null, ...alerts.map((alert) => alert.service)]}
        env={incident.env}
        range={{ from: incident.since - BEFORE_MS, to: Date.now() }}
      />
      <Fold summary={plural(alerts.length, "alert")} open={alerts.length === 1 || alerts.some((alert) => alert.muted)}>
        <MonitorRows rows={alerts} />
      </Fold>
    </article>
  );
}

export function Investigate(subject: { incident?: string; monitor?: string; slo?: string }): JSX.Element {
  return (
    <a class="button primary" href={link(["investigation"], { ...subject })}>
      Investigate
    </a>
  );
}

export function CauseView({ cause }: { cause: Cause }): JSX.Element {
  // A cause such as a repeated query has an example, too, but no error.
  const hasFailed = cause.kind === "error" && !!cause.error;
  return (
    <div class="cause">
      <Lead summary={cause.summary} cause={cause} />
      <Advice cause={cause} isFirst />
      <Changes changes={cause.changes} />
      <OriginView
        origin={cause}
        isService={cause.cause_kind === "service"}
        label={!cause.trace_id ? "since" : hasFailed ? "first error at" : `${ms(cause.duration_ms)} at`}
      />
      {cause.latest && <OriginView origin={cause.latest} label="latest error at" isService />}
      {cause.symptoms.length > 0 && (
        <Fold summary={plural(cause.symptoms.length, "symptom")} open={false}>
          <Symptoms symptoms={cause.symptoms} />
        </Fold>
      )}
      {cause.nearby_changes.length > 0 && (
        <Fold summary={plural(cause.nearby_changes.length, "nearby change")} open={false}>
          <NearbyChanges changes={cause.nearby_changes} />
        </Fold>
      )}
      {cause.other_changes.length > 0 && (
        <Fold summary={plural(cause.other_changes.length, "other measure")} open={false}>
          <OtherChanges changes={cause.other_changes} />
        </Fold>
      )}
    </div>
  );
}

function OriginView({ origin, label, isService }: { origin: Origin; label: string; isService: boolean }): JSX.Element {
  return (
    <>
      <p>
        {isService ? (
          <a href={link(["services", origin.service])}>
            <ServiceName name={origin.service} />
          </a>
        ) : (
          <b>{origin.service}</b>
        )}
        <span>{origin.resource}</span>
        <span class="muted">
          {label} <Time at={origin.at} />
        </span>
      </p>
      {(origin.log || origin.error) && (
        <blockquote class={origin.error ? "" : "plain"}>
          {origin.log ? <LogText log={origin.log} spanError={origin.error} /> : origin.error}
        </blockquote>
      )}
      {origin.trace_id && (
        <p>
          <a class="button" href={link(["traces", origin.trace_id], { span: origin.span_id })}>
            Open the trace
          </a>
          <a class="button" href={link(["logs"], { trace_id: origin.trace_id })}>
            Logs of the trace
          </a>
        </p>
      )}
    </>
  );
}
