import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { Note } from "../board/note.tsx";
import { LOCAL, withQuery } from "../data/api.ts";
import { dataEnd } from "../data/contents.ts";
import { ago, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { rangeOf } from "../data/range.ts";
import { link, place, tracesOf } from "../data/router.ts";
import type { BurnWindow, Measurement, MonitorPage as Page, Transition } from "../data/types.ts";
import { headline } from "../investigation/parts.tsx";
import { findJourney } from "../journey/parts.tsx";
import { History } from "../monitor/history.tsx";
import { CauseView, Investigate } from "../monitor/incident.tsx";
import { MuteButtons } from "../monitor/mute.tsx";
import { MonitorRows } from "../monitor/rows.tsx";
import { describeState } from "../monitor/sentence.ts";
import { Badge, Empty, Fact, Fold, Loaded, Muted, Panel, Tags, Time } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";
import { BurnSum } from "./arithmetic.tsx";
import { Evidences } from "./slo.tsx";

const locate = (id: string | number, cause?: "false"): string =>
  withQuery(`${LOCAL}/monitors/${encodeURIComponent(id)}`, { to: dataEnd.value, cause });

export function MonitorPage({ id }: { id: string }): JSX.Element {
  const path = locate(id, "false");
  const changes = useSignal(0);
  const live = useLive<Page>(`${path} ${changes.value}`, () => path);
  const data = live.data;
  return (
    <>
      <Heading title={data?.monitor.name ?? "Monitor"} crumb={["Monitors", "#/monitors"]}>
        <Investigate monitor={id} />
        {data?.evidence && <Evidences evidence={data.evidence} />}
      </Heading>
      <Loaded live={live}>{(page) => <Detail page={page} reload={() => (changes.value += 1)} />}</Loaded>
    </>
  );
}

function Detail({ page, reload }: { page: Page; reload: () => void }): JSX.Element {
  const { measurement, monitor, parts, evidence } = page;
  const range = rangeOf(place.value.query, (measurement?.window.length_s ?? 0) > 3600 ? 86_400 : 3600);
  const journey = findJourney([...page.group, ...monitor.tags]);
  const hasChart = measurement !== null || monitor.type === "slo alert";
  return (
    <>
      <div class="headline">
        <dl>
          <Fact name="State">
            <Badge state={page.state} />
            <Muted muted={page.muted} />
          </Fact>
          <Fact name="Since">
            <Time at={page.since} /> {page.since !== null && <span class="muted">({ago(page.since)})</span>}
          </Fact>
          <Fact name="Last evaluation">
            <Time at={page.evaluation.at} />
          </Fact>
          <Fact name="SLO">
            {page.slo_id && <a href={link(["slos", page.slo_id])}>{page.slo_name ?? page.slo_id}</a>}
          </Fact>
          <Fact name="Journey">{journey && <a href={journey.href}>{journey.name}</a>}</Fact>
        </dl>
        <MuteButtons page={page} done={reload} />
      </div>
      {page.part_of && (
        <Panel title="It notifies only through">
          <MonitorRows rows={[page.part_of]} />
        </Panel>
      )}
      <Panel title="Reason" aside={(hasChart || parts.length > 0) && <RangePicker range={range} />}>
        <p class="reason">
          {page.group.length > 0 && `${page.group.join(", ")}: `}
          {describeState(page)}
        </p>
        {hasChart && <History id={monitor.id} evidence={evidence} range={range} />}
        {parts.map((part) => (
          <div key={part.id} class="part">
            <MonitorRows rows={[part]} />
            <History id={part.id} evidence={evidence} range={range} />
          </div>
        ))}
        {!measurement && monitor.type !== "composite" && <Values page={page} />}
      </Panel>
      {(page.state === "ALERT" || page.state === "WARN") && <CausePanel id={monitor.id} />}
      {page.group_count > 1 && <Groups page={page} />}
      <Panel title="State changes">
        <Transitions page={page} />
      </Panel>
      <div class="halves">
        <Panel
          title="Query"
          aside={
            page.metric_query && (
              <a href={link(["metrics"], { query: page.metric_query })}>Open in the metrics explorer</a>
            )
          }
        >
          <pre class="code">{nameParts(page)}</pre>
        </Panel>
        <Panel title={page.message.is_current ? "Message" : "Message, if it alerted with the current values"}>
          {page.message.text ? <Note content={page.message.text} /> : <p class="muted">This alert has no message.</p>}
          {monitor.message && (
            <Fold summary="Template">
              <pre class="code">{monitor.message}</pre>
            </Fold>
          )}
        </Panel>
      </div>
      <Tags tags={page.monitor.tags} />
    </>
  );
}

/** The query, with names in place of the IDs of its parts. */
function nameParts({ monitor, parts }: Page): string {
  return monitor.query.replace(/\d+/g, (id) => {
    const part = parts.find((each) => String(each.id) === id);
    return part ? `“${part.name}”` : id;
  });
}

/** It has a request of its own, so that the page does not wait for the analysis. */
function CausePanel({ id }: { id: string | number }): JSX.Element {
  const path = locate(id);
  const live = useLive<Page>(path, () => path);
  return (
    <Loaded live={live}>
      {({ cause }) =>
        cause && (
          <Panel title={headline(cause)}>
            <CauseView cause={cause} />
          </Panel>
        )
      }
    </Loaded>
  );
}

function Groups({ page }: { page: Page }): JSX.Element {
  const part = page.groups.length < page.group_count ? `${page.groups.length} of ` : "";
  return (
    <Panel title={part + plural(page.group_count, "group")}>
      <ul class="states">
        {page.groups.map((group) => (
          <li key={group.group.join()}>
            <Badge state={group.state} />
            <span>
              {group.group.join(", ")} <Muted muted={group.muted} />
            </span>
            <span>{describeState(group)}</span>
            <a href={tracesOf(group.evidence)}>Traces</a>
          </li>
        ))}
      </ul>
    </Panel>
  );
}

/** The reason of a state change, with units unless the threshold has been changed since. */
function describeTransition({ values, reason, to, group }: Transition, current: Measurement | null): string {
  const { value, threshold } = values;
  const measured = current && typeof value === "number" && threshold === current.critical && !reason.startsWith("no ");
  const text = describeState({
    state: to,
    reason,
    measurement: measured ? { ...current, value, counted_as_zero: false } : null,
  });
  return group.length > 0 ? `${group.join(", ")}: ${text}` : text;
}

/** The numbers of the last evaluation; for burn-rate alerts, with their calculation. */
function Values({ page }: { page: Page }): JSX.Element | null {
  const values = page.evaluation.values;
  const { long, short, threshold, target } = values as {
    long?: BurnWindow;
    short?: BurnWindow;
    threshold?: number;
    target?: number;
  };
  if (long && short && threshold !== undefined && target !== undefined) {
    const budget = Math.round((1 - target / 100) * 1e9) / 1e9;
    const { id, name, query } = page.monitor;
    const burn = {
      monitor_id: id,
      monitor_name: name,
      query,
      threshold,
      target,
      budget,
      state: page.state,
      since: page.since,
      muted: page.muted,
      long,
      short,
    };
    return <BurnSum burn={burn} bare />;
  }
  const rows = Object.entries(values);
  if (rows.length === 0) return null;
  return (
    <dl class="pairs">
      {rows.map(([key, value]) => (
        <div key={key}>
          <dt>{key}</dt>
          <dd>{typeof value === "object" ? JSON.stringify(value) : String(value)}</dd>
        </div>
      ))}
    </dl>
  );
}

function Transitions({ page }: { page: Page }): JSX.Element {
  if (page.transitions.length === 0) return <Empty title="No state changes yet" />;
  return (
    <Scroll label="State changes">
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">When</th>
            <th scope="col">From</th>
            <th scope="col">To</th>
            <th scope="col">Reason</th>
            <th scope="col">Notification</th>
          </tr>
        </thead>
        <tbody>
          {page.transitions.map((each) => (
            <tr key={`${each.at} ${each.to} ${each.group}`}>
              <td class="nowrap">
                <Time at={each.at} />
              </td>
              <td>
                <Badge state={each.from} />
              </td>
              <td>
                <Badge state={each.to} />
              </td>
              <td class="wrap">{describeTransition(each, page.measurement)}</td>
              <td>{each.notified ? <a href="#/events">in Events</a> : <span class="muted">none</span>}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
