// Renders a widget, or a message if its type is not supported.
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { LOCAL, withQuery } from "../data/api.ts";
import { percent, plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, moments } from "../data/range.ts";
import { link } from "../data/router.ts";
import type { Definition, SloRow, Widget } from "../data/types.ts";
import { LinkTraces, findScope } from "../trace/links.tsx";
import { GroupChart, type Timeseries } from "../ui/groups.tsx";
import { Badge, budgetTone, Meter } from "../ui/parts.tsx";
import { coverage, isYoung, SloBadge } from "../ui/slo.tsx";
import { Heatmap, measureHeat } from "./heatmap.tsx";
import { type Selection, type Variables, fillVariables, measureSeries, measureValues } from "./measure.ts";
import { ImageLink, Note } from "./note.tsx";
import { ListStream, measureStream } from "./stream.tsx";
import { Sunburst } from "./sunburst.tsx";
import { QueryTable, QueryValue, Toplist } from "./values.tsx";

export interface Frame {
  variables: Variables;
  range: Range;
}

export function WidgetView({ widget, frame }: { widget: Widget; frame: Frame }): JSX.Element {
  const { definition, layout } = widget;
  const span = Math.min(layout?.width ?? 12, 12);
  if (definition.type === "group") {
    return (
      <section class="board-group">
        <h2>{definition.title ?? "Group"}</h2>
        <div class="board">
          {definition.widgets?.map((each) => (
            <WidgetView key={each.id} widget={each} frame={frame} />
          ))}
        </div>
      </section>
    );
  }
  return (
    <section class={`panel widget ${definition.type}`} style={{ "--span": span }}>
      {definition.title && <h3>{fillVariables(definition.title, frame.variables)}</h3>}
      <LinkTraces filter={findScope(fillVariables(JSON.stringify(definition.requests ?? []), frame.variables))}>
        <Inside key={definition.type} definition={definition} frame={frame} />
      </LinkTraces>
    </section>
  );
}

function Inside({ definition, frame }: { definition: Definition; frame: Frame }): JSX.Element {
  switch (definition.type) {
    case "note":
      return <Note content={fillVariables(definition.content ?? "", frame.variables)} />;
    case "image":
      return <ImageLink url={definition.url?.trim() ?? ""} />;
    case "sunburst":
      return <Measured definition={definition} frame={frame} measure={measureValues} View={Sunburst} />;
    case "list_stream":
      return <Measured definition={definition} frame={frame} measure={measureStream} View={ListStream} />;
    case "heatmap":
      return <Measured definition={definition} frame={frame} measure={measureHeat} View={Heatmap} />;
    case "slo":
      return <SloWidget id={definition.slo_id ?? ""} />;
    case "query_value":
      return <Measured definition={definition} frame={frame} measure={measureValues} View={QueryValue} />;
    case "toplist":
      return <Measured definition={definition} frame={frame} measure={measureValues} View={Toplist} />;
    case "query_table":
      return <Measured definition={definition} frame={frame} measure={measureValues} View={QueryTable} />;
    case "timeseries":
      return <Measured definition={definition} frame={frame} measure={measureSeries} View={TimeseriesView} />;
    default:
      return <p class="unknown">Unsupported widget type: {definition.type}</p>;
  }
}

/** Resolves when an element is in or near the viewport. */
function untilVisible(element: Element | null, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const observer = new IntersectionObserver(
      (entries) => {
        if (!entries.some((entry) => entry.isIntersecting)) return;
        observer.disconnect();
        resolve();
      },
      { rootMargin: "200px" },
    );
    signal.addEventListener("abort", () => observer.disconnect());
    if (element) observer.observe(element);
  });
}

/** Run the queries of a widget while it is visible. */
function Measured<T>(props: {
  definition: Definition;
  frame: Frame;
  measure: (definition: Definition, selection: Selection, signal: AbortSignal) => Promise<T>;
  View: (props: { data: T; definition: Definition }) => JSX.Element;
}): JSX.Element {
  const { definition, frame, measure, View } = props;
  const box = useRef<HTMLDivElement>(null);
  const load = async (signal: AbortSignal): Promise<T> => {
    await untilVisible(box.current, signal);
    return measure(definition, { variables: frame.variables, ...moments(frame.range) }, signal);
  };
  const { data, error } = useLive<T>(JSON.stringify([definition, frame]), load, 10_000);
  return (
    <div ref={box} class="asked" aria-busy={!data && !error}>
      {error && <p class="unknown">{error.message}</p>}
      {data ? <View data={data} definition={definition} /> : !error && <p class="muted">…</p>}
    </div>
  );
}

function TimeseriesView({ data, definition }: { data: Timeseries; definition: Definition }): JSX.Element {
  const marks = (definition.markers ?? []).flatMap((marker) => {
    const value = Number(/^y\s*=\s*(\S+)$/.exec(marker.value)?.[1]);
    const colour = marker.display_type?.startsWith("error")
      ? "--bad"
      : marker.display_type?.startsWith("warning")
        ? "--warn-fill"
        : "--muted";
    return Number.isFinite(value) ? [{ value, label: marker.label || marker.value, colour }] : [];
  });
  const bars = definition.requests?.[0]?.display_type === "bars";
  return <GroupChart label={definition.title ?? "Timeseries"} data={data} height={150} bars={bars} marks={marks} />;
}

function SloWidget({ id }: { id: string }): JSX.Element {
  const live = useLive<{ slos: SloRow[] }>(id, () => withQuery(`${LOCAL}/slos`, { id }), 10_000);
  const row = live.data?.slos.find((each) => each.id === id);
  if (!row) return <p class="muted">{live.data ? `SLO ${id} not found.` : "…"}</p>;
  return (
    <div class="slo-widget">
      <p class="value">
        {percent(row.sli, 2)} <small>good in {coverage(row)}</small>
      </p>
      <p>
        <a href={link(["slos", row.id])}>target {percent(row.target, 3)}</a> <SloBadge row={row} />{" "}
        {row.alerting.length > 0 && <Badge state="ALERT" text={plural(row.alerting.length, "alert")} />}
      </p>
      {isYoung(row) && <p class="muted">Too little data for the error budget of {row.timeframe}.</p>}
      {row.budget_remaining !== null && !isYoung(row) && (
        <p class="muted">
          <Meter value={row.budget_remaining} tone={budgetTone(row.budget_remaining)} label="Error budget left" />{" "}
          {percent(row.budget_remaining, 0)} of the error budget left
        </p>
      )}
    </div>
  );
}
