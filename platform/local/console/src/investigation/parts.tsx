// The causes and the impact of a report, with figures and charts before and after.
import type { JSX } from "preact";
import { NONE, exact, ms, plural, rate, ratio } from "../data/format.ts";
import { link } from "../data/router.ts";
import { NO_UNIT, amount } from "../data/units.ts";
import { LinkTraces } from "../trace/links.tsx";
import { Chart } from "../ui/chart.tsx";
import { Fact, Panel, Quoted, Time } from "../ui/parts.tsx";
import type {
  Change,
  ChangeEvent,
  NearbyChange,
  Summary,
  Impact,
  OtherChange,
  RankedCause,
  Report,
  Requests,
  Series,
  Symptom,
  Unit,
  Verdict,
} from "./types.ts";

const FORMATS: Record<Unit, (value: number) => string> = {
  ratio,
  ms,
  per_second: (value) => `${rate(value)}/s`,
  per_request: (value) => `${exact(value)}/request`,
  cores: (value) => plural(value, "core"),
  bytes: (value) => amount(value, { ...NO_UNIT, name: "byte" }),
};

export function Changes({ changes }: { changes: Change[] }): JSX.Element {
  return (
    <ul class="figures">
      {changes.map(({ text, before, after, unit }) => (
        <li key={text}>
          <span>{text}</span>
          <span class="nowrap">
            {before !== null && `${FORMATS[unit](before)} → `}
            <b>{after === null ? NONE : FORMATS[unit](after)}</b>
          </span>
        </li>
      ))}
    </ul>
  );
}

const whole = (share: number): string => `${Math.round(share * 100)} %`;

export const headline = ({ confidence, title }: Verdict): string =>
  `${confidence === "likely" ? "Likely" : "Possible"} cause: ${title}`;

export function Symptoms({ symptoms }: { symptoms: Symptom[] }): JSX.Element {
  return (
    <Changes
      changes={symptoms.map((row) => ({ ...row, text: `${row.text} (${whole(row.unexplained)} unexplained)` }))}
    />
  );
}

export function OtherChanges({ changes }: { changes: OtherChange[] }): JSX.Element {
  return <Changes changes={changes.map((row) => ({ ...row, text: `${row.service}: ${row.text}` }))} />;
}

function ChangeLink({ change }: { change: ChangeEvent | null | undefined }): JSX.Element | null {
  return change?.link ? (
    <a class="nowrap" href={change.link} title={change.link} target="_blank" rel="noopener noreferrer">
      Open the {change.commit ? "commit" : "change"}
    </a>
  ) : null;
}

/** The three parts with which the terminal and the watcher's messages begin, too. */
export function Lead({ summary, cause }: { summary: Summary; cause: Verdict | undefined }): JSX.Element {
  return (
    <dl class="pairs advice summary">
      <Fact name="Impact">{summary.impact}</Fact>
      <Fact name="Cause">
        {summary.cause} <ChangeLink change={cause?.trigger} />
      </Fact>
      <Fact name="Action">
        <b>{summary.action}</b>
      </Fact>
    </dl>
  );
}

export function NearbyChanges({ changes }: { changes: NearbyChange[] }): JSX.Element {
  return (
    <ul class="figures">
      {changes.map((change) => (
        <li key={`${change.at} ${change.text}`}>
          <span>
            {change.text} <ChangeLink change={change} />
          </span>
          <span class="nowrap">
            <Time at={change.at} />
          </span>
        </li>
      ))}
    </ul>
  );
}

/** The console's reports come from spans, so their shares are no estimates. The summary has the first cause's action. */
export function Advice({ cause, isFirst }: { cause: Verdict; isFirst: boolean }): JSX.Element {
  const { confidence, share, measure } = cause;
  return (
    <dl class="pairs advice">
      <Fact name="Confidence">{confidence}</Fact>
      <Fact name="Ended">{cause.ended_at ? <Time at={cause.ended_at} /> : null}</Fact>
      {share !== null && (
        <Fact name="Explains">
          <b>{whole(share)}</b> of the additional {measure === "errors" ? "failures" : "time"}
        </Fact>
      )}
      {!isFirst && (
        <Fact name="Action">
          {cause.action} <ChangeLink change={cause.trigger} />
        </Fact>
      )}
      <Fact name="Statement">{cause.statement && <code>{cause.statement}</code>}</Fact>
      <Fact name="Client">{cause.client}</Fact>
    </dl>
  );
}

function Charts({ charts, report, colour }: { charts: Series[]; report: Report; colour: string }): JSX.Element {
  return (
    <div class="charts">
      {charts.map(({ title, unit, start, step, values }) => (
        <Chart
          key={title}
          label={title}
          seconds={values.map((_, index) => (start + index * step) / 1000)}
          lines={[{ label: title, values, colour, kind: "step" }]}
          show={FORMATS[unit]}
          height={110}
          markers={[
            { at: report.onset ?? report.window.start, label: report.onset === null ? "window starts" : "onset" },
          ]}
        />
      ))}
    </div>
  );
}

export function CausePanel({ cause, rank, report }: { cause: RankedCause; rank: number; report: Report }): JSX.Element {
  const { service, trace, log, bottleneck } = cause;
  const scope = { env: report.env, from: report.window.start, to: report.window.end };
  return (
    <Panel
      title={rank === 0 ? headline(cause) : `Also ${cause.confidence}: ${cause.title}`}
      class={`cause incident${rank === 0 && cause.confidence === "likely" ? "" : " warn"}`}
    >
      <div class="halves">
        <div>
          {rank === 0 && report.summary && <Lead summary={report.summary} cause={cause} />}
          <Advice cause={cause} isFirst={rank === 0} />
          <Changes changes={cause.changes} />
          <dl class="pairs">
            {cause.tags.map(({ key, value, bad, others, service: owner }) => (
              <Fact key={`${key} ${value}`} name={key}>
                <b>{value}</b>
                {owner && ` of ${owner}`} in {ratio(bad)} of bad requests, {ratio(others)} of others
              </Fact>
            ))}
            {bottleneck && (
              <Fact name="Endpoint">
                <a href={link(["services", bottleneck.service, bottleneck.endpoint], scope)}>{bottleneck.endpoint}</a>
                <div>
                  <Quoted text={bottleneck.text} />
                </div>
              </Fact>
            )}
            <Fact name="Path">{cause.path.length > 1 && cause.path.join(" → ")}</Fact>
            {trace && (
              <Fact name="Example">
                {trace.resource} in {trace.service}, {ms(trace.duration_ms)} at <Time at={trace.at} />
              </Fact>
            )}
            <Fact name="Error">{trace?.error}</Fact>
          </dl>
          {log && (
            <blockquote class={trace?.error ? "" : "plain"}>
              <span class="muted">
                <Time at={log.at} /> {log.service} {log.level}
              </span>{" "}
              {log.message}
            </blockquote>
          )}
          <p>
            {trace && (
              <a class="button primary" href={link(["traces", trace.trace_id], { span: trace.span_id })}>
                Open the trace
              </a>
            )}
            {log && (
              <a
                class="button"
                href={link(["logs"], log.trace_id ? { trace_id: log.trace_id } : { service: log.service, ...scope })}
              >
                Open the logs
              </a>
            )}
            {cause.kind === "service" && (
              <a
                class="button"
                href={link(["services", service], { ...scope, from: report.baseline?.start ?? scope.from })}
              >
                Open the service
              </a>
            )}
          </p>
        </div>
        <LinkTraces filter={{ service: trace?.service, env: report.env }}>
          <Charts charts={cause.charts} report={report} colour="--bad-fill" />
        </LinkTraces>
      </div>
    </Panel>
  );
}

export function ImpactPanel({
  impact: { service, before, after, charts },
  report,
}: {
  impact: Impact;
  report: Report;
}): JSX.Element {
  const compare = (text: string, unit: Unit, read: (requests: Requests) => number | null): Change => ({
    text,
    unit,
    before: before && read(before),
    after: read(after),
  });
  const changes = [
    compare("requests", "per_second", (requests) => requests.per_second),
    compare(`failed requests (${exact(after.errors)} of ${exact(after.count)})`, "ratio", ({ count, errors }) =>
      count > 0 ? errors / count : null,
    ),
    ...(after.refused > 0
      ? [compare("answers with status 4xx", "ratio", (row) => row.refused / (row.count || 1))]
      : []),
    ...(after.abandoned > 0
      ? [compare("given up by their clients", "ratio", (row) => row.abandoned / (row.count || 1))]
      : []),
    compare("mean duration", "ms", (requests) => requests.latency_ms),
  ];
  return (
    <Panel title={`${report.verdict === "cause" ? "Impact on" : "Requests of"} ${service}`} class="impact">
      <Changes changes={changes} />
      <LinkTraces filter={{ service, env: report.env }}>
        <Charts charts={charts} report={report} colour="--hue0" />
      </LinkTraces>
    </Panel>
  );
}
