// The answer of `sightline investigate`: what changed, where, and since when.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { dataEnd } from "../data/contents.ts";
import { moment } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, rangeOf, windowQuery } from "../data/range.ts";
import { link, place, setQuery } from "../data/router.ts";
import type { ServiceMap } from "../data/types.ts";
import { CausePanel, ImpactPanel, Lead, NearbyChanges, OtherChanges, Symptoms } from "../investigation/parts.tsx";
import type { Period, Report } from "../investigation/types.ts";
import { Drawing } from "../map/drawing.tsx";
import { BEFORE_MS, Related } from "../service/related.tsx";
import { EnvChoice, Filters, ServiceChoice } from "../ui/filters.tsx";
import { Empty, Fact, Limited, Loaded, Panel, Time } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

const REFRESH_MS = 15_000;

const toRange = ({ start, end }: Period): Range => ({ window: Math.ceil((end - start) / 1000), from: start, to: end });
const describe = (period: Period | null): string =>
  period ? `${moment(period.start)} – ${moment(period.end)}` : "none";

export function InvestigationPage(): JSX.Element {
  const { query } = place.value;
  // An incident is always a current one, also beside old data.
  const {
    monitor,
    slo,
    incident,
    service,
    env,
    from,
    to = incident ? null : dataEnd.value,
    window,
  } = Object.fromEntries(query);
  const live = useLive<Report>(
    `${query} ${to}`,
    () =>
      withQuery(`${LOCAL}/investigation`, {
        monitor,
        slo,
        incident,
        service,
        env,
        to,
        from: from ?? (window && Number(to ?? Date.now()) - Number(window) * 1000),
      }),
    REFRESH_MS,
  );
  const crumb: [string, string] = monitor
    ? ["Monitor", link(["monitors", monitor])]
    : slo
      ? ["SLO", link(["slos", slo])]
      : ["Overview", "#/"];
  return (
    <>
      <Heading title="Investigation" crumb={crumb}>
        {(from || window) && (
          <button type="button" onClick={() => setQuery({ from: null, to: null, window: null })}>
            Find the onset
          </button>
        )}
        <RangePicker range={live.data && !window ? toRange(live.data.window) : rangeOf(query, 900)} />
      </Heading>
      {!(monitor || slo || incident) && (
        <Filters label="Investigation">
          <ServiceChoice />
          <EnvChoice />
        </Filters>
      )}
      <Loaded live={live}>{(report) => <Answer report={report} />}</Loaded>
    </>
  );
}

/** The services of a report, the nearest to the cause first. A cause may also be a database or a place. */
function listServices({ causes, impact, affected }: Report): string[] {
  const paths = causes.flatMap(({ kind, service, path }) => {
    const callers = path.filter((name) => name !== service).reverse();
    return kind === "service" ? [service, ...callers] : callers;
  });
  return [...paths, ...impact.map(({ service }) => service), ...affected];
}

function Answer({ report }: { report: Report }): JSX.Element {
  const [best] = report.causes;
  const alerts = report.timeline.filter((event) => event.kind === "alert").map((event) => event.text);
  const missing = report.missing.length > 0 && (
    <Panel title="Missing, or compared only in part">
      <dl class="pairs">
        {report.missing.map(({ signal, reason }) => (
          <Fact key={signal + reason} name={signal}>
            {reason}
          </Fact>
        ))}
      </dl>
    </Panel>
  );
  return (
    <div class="investigation">
      <div class="headline">
        <dl>
          <Fact name="Onset">{report.onset !== null && <Time at={report.onset} />}</Fact>
          <Fact name="Window">{describe(report.window)}</Fact>
          <Fact name="Baseline">{describe(report.baseline)}</Fact>
          <Fact name="Environment">{report.env}</Fact>
          <Fact name="Alert">{[...new Set(alerts)].join(", ")}</Fact>
          <Fact name="Also affected">{report.affected.join(", ")}</Fact>
        </dl>
      </div>
      <Related
        services={listServices(report)}
        env={report.env}
        range={{ from: report.window.start - BEFORE_MS, to: report.window.end }}
        losses={report.losses}
      />
      {!best && (
        <>
          <Panel>
            {report.verdict === "unchanged" ? (
              <Empty title="Nothing to explain: failures and latency did not rise much">
                If the problem is older than the baseline, choose a time range that starts with it.
              </Empty>
            ) : (
              <Empty title="No answer: the data shows no cause, nor that all is well" />
            )}
            {report.summary && <Lead summary={report.summary} cause={best} />}
          </Panel>
          {missing}
        </>
      )}
      {report.causes.map((cause, rank) => (
        <CausePanel key={cause.service} cause={cause} rank={rank} report={report} />
      ))}
      {report.symptoms.length > 0 && (
        <Panel title="Symptoms">
          <Symptoms symptoms={report.symptoms} />
        </Panel>
      )}
      {report.nearby_changes.length > 0 && (
        <Panel title="Nearby changes, which are no trigger">
          <NearbyChanges changes={report.nearby_changes} />
        </Panel>
      )}
      {report.other_changes.length > 0 && (
        <Panel title="Other measures, which explain no symptom">
          <OtherChanges changes={report.other_changes} />
        </Panel>
      )}
      <Limited items={report.impact} limit={2}>
        {(shown) => shown.map((impact) => <ImpactPanel key={impact.service} impact={impact} report={report} />)}
      </Limited>
      {best && <PathMap report={report} path={best.path} />}
      {report.timeline.length > 0 && (
        <Panel title="Timeline">
          <Limited items={report.timeline} limit={10}>
            {(shown) => (
              <dl class="pairs">
                {shown.map(({ at, kind, text, service }, index) => (
                  <Fact key={index} name={moment(at)}>
                    <b>{kind}</b> {!text.includes(service) && `${service}: `}
                    {text}
                  </Fact>
                ))}
              </dl>
            )}
          </Limited>
        </Panel>
      )}
      {best && missing}
    </div>
  );
}

function PathMap({ report, path }: { report: Report; path: string[] }): JSX.Element {
  const range = toRange(report.window);
  const live = useLive<ServiceMap>(
    `${report.env} ${range.from} ${place.value.query}`,
    () => withQuery(`${LOCAL}/service-map`, { env: report.env, ...windowQuery(range) }),
    REFRESH_MS,
  );
  return (
    <Panel title="Path to the cause">
      <Loaded live={live}>
        {(map) =>
          map.nodes.length > 0 ? (
            <Drawing map={map} range={range} path={path} env={report.env} />
          ) : (
            <Empty title="No requests in the window" />
          )
        }
      </Loaded>
    </Panel>
  );
}
