// Incidents, monitors by state, then the request rate, errors and durations of each service, then SLOs.
import type { JSX } from "preact";
import { LOCAL, ask, withQuery } from "../data/api.ts";
import { ms, plural, rate, ratio } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, rangeOf, rangeQuery, windowQuery } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import type { Incident, Overview, Service, State } from "../data/types.ts";
import { IncidentCard } from "../monitor/incident.tsx";
import { byScore, IncidentRows } from "../security/parts.tsx";
import type { IncidentRow } from "../security/types.ts";
import { Badge, Empty, errorTone, Limited, Loaded, Panel, ServiceName, Spark } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";
import { SloTable } from "./slos.tsx";

export function OverviewPage(): JSX.Element {
  const range = rangeOf(place.value.query, 900);
  const path = withQuery(`${LOCAL}/overview`, windowQuery(range));
  const live = useLive<Overview>(path, (signal) => ask<Overview>(path, signal));
  return (
    <>
      <Heading title="Overview">
        <RangePicker range={range} />
      </Heading>
      <Incidents />
      <Loaded live={live}>
        {(data) => (
          <>
            <SecurityIncidents />
            <Monitors states={data.monitors} />
            <Panel title="Services" aside={<a href={link(["map"], rangeQuery(range))}>Service map</a>}>
              <Limited items={data.services} limit={50}>
                {(shown) => <Services services={shown} range={range} />}
              </Limited>
            </Panel>
            <Panel title="SLOs" aside={<a href="#/slos">All SLOs</a>}>
              <SloTable rows={data.slos} limit={20} empty={data.slos.length === 0} />
            </Panel>
          </>
        )}
      </Loaded>
    </>
  );
}

const nameAlert = (alert: Incident["alerts"][number]): string => `${alert.id} ${alert.group} ${alert.since}`;

/** The alerts are shown at once. Finding their causes takes longer, so those of the last analysis are filled in. */
function Incidents(): JSX.Element {
  const firing = useLive<{ incidents: Incident[] }>("alerts", () => `${LOCAL}/incidents?cause=false`);
  const analysed = useLive<{ incidents: Incident[] }>("incidents", () => `${LOCAL}/incidents`);
  return (
    <Loaded live={firing}>
      {({ incidents }) => {
        const current = new Set(incidents.flatMap(({ alerts }) => alerts.map(nameAlert)));
        const known = keepAlerts(analysed.data?.incidents ?? [], (name) => current.has(name));
        const explained = new Set(known.flatMap(({ alerts }) => alerts.map(nameAlert)));
        const pending = keepAlerts(incidents, (name) => !explained.has(name));
        const note = analysed.error ? `The cause is not known: ${analysed.error.message}` : "Looking for the cause…";
        return (
          <Limited items={[...pending, ...known]} limit={4}>
            {(shown) =>
              shown.map((incident) => {
                const isPending = pending.includes(incident);
                return (
                  <IncidentCard key={`${incident.id} ${isPending}`} incident={incident} note={isPending ? note : ""} />
                );
              })
            }
          </Limited>
        );
      }}
    </Loaded>
  );
}

function keepAlerts(incidents: Incident[], isKept: (name: string) => boolean): Incident[] {
  return incidents
    .map((incident) => ({ ...incident, alerts: incident.alerts.filter((alert) => isKept(nameAlert(alert))) }))
    .filter(({ alerts }) => alerts.length > 0);
}

function SecurityIncidents(): JSX.Element {
  const live = useLive<{ incidents: IncidentRow[] }>(
    "open security incidents",
    () => `${LOCAL}/security/incidents?open=true`,
  );
  return (
    <Loaded live={live}>
      {({ incidents }) =>
        incidents.length > 0 && (
          <Panel title={plural(incidents.length, "open security incident")} aside={<a href="#/security">Queue</a>}>
            <IncidentRows rows={incidents.toSorted(byScore).slice(0, 3)} />
          </Panel>
        )
      }
    </Loaded>
  );
}

function Monitors({ states }: { states: Record<State, number> }): JSX.Element {
  const order: State[] = ["ALERT", "WARN", "OK", "NO DATA", "NOT EVALUATED"];
  const all = order.reduce((sum, state) => sum + states[state], 0);
  return (
    <ul class="tiles" aria-label={`${plural(all, "monitor")} by state`}>
      {order.map((state) => (
        <li key={state}>
          <a href={link(["monitors"], { state })} class={states[state] === 0 ? "zero" : ""}>
            <span class="nowrap">
              <b>{states[state]}</b> {states[state] === 1 ? "monitor" : "monitors"}
            </span>
            <Badge state={state} />
          </a>
        </li>
      ))}
    </ul>
  );
}

function Services({ services, range }: { services: Service[]; range: Range }): JSX.Element {
  if (services.length === 0) {
    return (
      <Empty title="No services in this time range">
        Send traces with ddtrace to port 8126, or with OpenTelemetry to port 4318.
      </Empty>
    );
  }
  return (
    <Scroll label="Services">
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">Service</th>
            <th scope="col" class="wide-only">
              Requests over time
            </th>
            <th scope="col" class="num">
              Req/s
            </th>
            <th scope="col" class="num">
              Errors
            </th>
            <th scope="col" class="num">
              p50
            </th>
            <th scope="col" class="num">
              p95
            </th>
            <th scope="col" class="num">
              p99
            </th>
            <th scope="col" class="wide-only">
              Tracer
            </th>
          </tr>
        </thead>
        <tbody>
          {services.map((each) => (
            <tr key={each.service}>
              <th scope="row">
                <a href={link(["services", each.service], rangeQuery(range))}>
                  <ServiceName name={each.service} />
                </a>
              </th>
              <td class="wide-only">
                <Spark values={each.spark} service={each.service} />
              </td>
              <td class="num" title={`${plural(each.requests, "request")} in ${ms(each.active_s * 1000)} with traffic`}>
                {each.silent_s ? (
                  <Badge state="WARN" text={`none for ${ms(each.silent_s * 1000)}`} />
                ) : (
                  rate(each.rate_per_s)
                )}
              </td>
              <td class="num">
                {each.errors > 0 ? (
                  <a
                    class={errorTone(each.error_ratio)}
                    href={link(["traces"], { service: each.service, error: true, ...rangeQuery(range) })}
                    aria-label={`${each.service}: ${plural(each.errors, "failed request")}, ${ratio(each.error_ratio)}`}
                  >
                    {ratio(each.error_ratio)}
                  </a>
                ) : (
                  <span class="muted">0 %</span>
                )}
              </td>
              <td class="num">{ms(each.p50_ms)}</td>
              <td class="num">{ms(each.p95_ms)}</td>
              <td class="num">{ms(each.p99_ms)}</td>
              <td class="wide-only muted">{each.source.join(", ")}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
