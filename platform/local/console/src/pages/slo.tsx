import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { dataEnd } from "../data/contents.ts";
import { ago, count, moment, percent, period } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { fitWindow } from "../data/range.ts";
import { link, tracesOf } from "../data/router.ts";
import type { Evidence, SloPage as Page } from "../data/types.ts";
import { Investigate } from "../monitor/incident.tsx";
import { Related } from "../service/related.tsx";
import { LinkTraces } from "../trace/links.tsx";
import { Chart, onGrid } from "../ui/chart.tsx";
import { Badge, budgetTone, Empty, Fold, Loaded, Meter, Panel, Tags } from "../ui/parts.tsx";
import { Heading } from "../ui/shell.tsx";
import { coverage, isYoung, SloBadge } from "../ui/slo.tsx";
import { BudgetSum, BurnSum } from "./arithmetic.tsx";

const HOUR_S = 3600;

export function SloPage({ id }: { id: string }): JSX.Element {
  const path = withQuery(`${LOCAL}/slos/${encodeURIComponent(id)}`, { to: dataEnd.value });
  const live = useLive<Page>(path, () => path);
  const data = live.data;
  return (
    <>
      <Heading title={data?.slo.name ?? "SLO"} crumb={["SLOs", "#/slos"]}>
        <Investigate slo={id} />
        {data?.evidence && <Evidences evidence={data.evidence} />}
      </Heading>
      <Loaded live={live}>{(page) => <Detail page={page} />}</Loaded>
    </>
  );
}

/** Links to the traces and logs behind a state. */
export function Evidences({ evidence }: { evidence: Evidence }): JSX.Element {
  const { from, to, service } = evidence;
  const others = evidence.error ? "Failing traces" : "Traces";
  return (
    <>
      <a class="button" href={tracesOf(evidence)}>
        {evidence.min_ms ? "Slow traces" : others}
      </a>
      <a class="button" href={link(["logs"], { service, level: evidence.error ? "error" : null, from, to })}>
        {evidence.error ? "Error logs" : "Logs"}
      </a>
    </>
  );
}

function Detail({ page }: { page: Page }): JSX.Element {
  const { row, slo } = page;
  const status = page.statuses.find((each) => each.timeframe === slo.timeframe) ?? page.statuses[0];
  // The windows of a composite monitor are one alert.
  const alerts = [
    ...new Map(page.burn.map((burn) => burn.part_of ?? burn).map((each) => [each.monitor_id, each])).values(),
  ];
  const alerting = alerts.filter((each) => each.state === "ALERT");
  const since = Math.min(...alerting.map((each) => each.since ?? Number.POSITIVE_INFINITY));
  const recent = fitWindow(HOUR_S, dataEnd.value);
  return (
    <>
      <div class="headline">
        <dl>
          <div>
            <dt>State</dt>
            <dd>
              <SloBadge row={row} />
            </dd>
          </div>
          <div>
            <dt>Firing alerts</dt>
            <dd>
              {alerting.length > 0 ? (
                <Badge
                  state="ALERT"
                  text={`${alerting.length} of ${alerts.length}${Number.isFinite(since) ? `, for ${ago(since)}` : ""}`}
                />
              ) : row.alerting.length > 0 ? (
                <span title={row.alerting.join("\n")}>
                  <Badge state="ALERT" text={`${row.alerting.length} firing`} />
                </span>
              ) : (
                <span>none of {alerts.length}</span>
              )}
            </dd>
          </div>
          <div>
            <dt>SLI over {coverage(row)}</dt>
            <dd class="big">
              {percent(row.sli, 3)} <small>target {percent(row.target, 3)}</small>
            </dd>
          </div>
          <div class="grow">
            <dt>Error budget left</dt>
            <dd class="big">
              {isYoung(row) ? (
                <small>
                  Not known yet: only {coverage(row)}, of {row.timeframe}
                </small>
              ) : (
                percent(row.budget_remaining, 1)
              )}
              {row.budget_remaining !== null && !isYoung(row) && (
                <Meter value={row.budget_remaining} tone={budgetTone(row.budget_remaining)} label="Error budget left" />
              )}
            </dd>
          </div>
        </dl>
        {slo.description && <p class="muted">{slo.description.split("\n\n")[0]}</p>}
      </div>
      <Related slo={row.id} range={{ window: recent }} />
      {row.not_evaluated ? (
        <Empty title="This SLO is not supported">{row.not_evaluated}</Empty>
      ) : (
        <div class="why">
          <div>
            <Panel title={dataEnd.value === null ? "Current burn rates" : `Burn rates at ${moment(dataEnd.value)}`}>
              {page.burn.length === 0 && <p class="muted">This SLO has no burn-rate monitor.</p>}
              <div class="burns">
                {page.burn
                  .toSorted((one, other) => other.threshold - one.threshold)
                  .map((burn) => (
                    <BurnSum key={burn.monitor_id} burn={burn} />
                  ))}
              </div>
            </Panel>
            {status && (
              <Panel title={`Error budget over ${coverage(row)}`}>
                <BudgetSum status={status} over={coverage(row)} young={isYoung(row)} />
              </Panel>
            )}
          </div>
          <div>
            <Panel title={`Good and bad events, last ${recent === HOUR_S ? "hour" : period(recent)}`}>
              <LinkTraces filter={page.evidence}>
                <Recent page={page} seconds={recent} />
              </LinkTraces>
            </Panel>
            <Panel title={`Error budget left over ${coverage(row)}`}>
              {isYoung(row) ? (
                <Fold summary="Too little data for a budget. Show it anyway">
                  <Budget page={page} />
                </Fold>
              ) : (
                <Budget page={page} />
              )}
            </Panel>
          </div>
        </div>
      )}
      <Tags tags={slo.tags} />
    </>
  );
}

function Recent({ page, seconds }: { page: Page; seconds: number }): JSX.Element {
  const { interval_s, points } = page.series;
  // Until now, not until the last point, so that missing data is visible.
  const end = Math.floor((page.evidence?.to ?? Date.now()) / 1000) - interval_s;
  const total = onGrid(
    end - seconds + interval_s,
    end,
    interval_s,
    points.map(([at, , all]) => [at, all]),
  );
  const good = onGrid(
    end - seconds + interval_s,
    end,
    interval_s,
    points.map(([at, fine]) => [at, fine]),
  );
  const bad = total.values.map((all, at) => (all === null ? null : all - (good.values[at] ?? 0)));
  const evidence = page.evidence;
  return (
    <Chart
      label="Good and bad events"
      seconds={total.seconds}
      until={evidence?.to ?? Date.now()}
      lines={[
        { label: "bad", values: total.values, colour: "--bad-fill", kind: "bars", told: bad },
        { label: "good", values: good.values, colour: "--ok-fill", kind: "bars" },
      ]}
      show={count}
      least={1}
    />
  );
}

function Budget({ page }: { page: Page }): JSX.Element {
  return (
    <Chart
      label="Error budget left"
      seconds={page.budget_series.map(([at]) => at)}
      lines={[
        { label: "budget left", values: page.budget_series.map(([, left]) => left), colour: "--accent", kind: "step" },
      ]}
      show={(value) => `${Math.round(value)} %`}
      least={100}
      gaps={false}
      marks={[{ value: 0, label: "used up" }]}
    />
  );
}
