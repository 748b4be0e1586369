// The parts of an endpoint's time: as a bar, as a table, and in two groups of requests side by side.
import type { JSX } from "preact";
import { NONE, exact, ms, percent } from "../data/format.ts";
import { link } from "../data/router.ts";
import { serviceLink, Table } from "../service/table.tsx";
import { Quoted } from "../ui/parts.tsx";
import type { Analysis, Contrast, Example, Part, PartTime } from "./types.ts";

const MAX_COLOURED = 8;
const MIN_COLOURED_SHARE = 0.01;
const GREY = "hue9";
const KINDS = {
  query: "Query",
  cache: "Cache",
  message: "Message",
  call: "Call",
  connection: "Connection",
  template: "Template",
  own: "Own time",
};

/** The class of a part's colour. The largest parts have one each, and the others are grey. */
export type Colour = (part: Part) => string;

export function chooseColours({ parts, release, slowest }: Analysis): Colour {
  const largest = [...parts, ...(release?.parts ?? []), ...(slowest?.parts ?? [])]
    .map((row) => [JSON.stringify(row.part), "mean_ms" in row ? row.mean_ms : row.before_ms] as const)
    .toSorted((one, other) => other[1] - one[1]);
  const leastMs = MIN_COLOURED_SHARE * parts.reduce((sum, row) => sum + row.mean_ms, 0);
  const keys = [...new Set(largest.flatMap(([key, time]) => (time >= leastMs ? key : [])))].slice(0, MAX_COLOURED);
  return (part) => {
    const at = keys.indexOf(JSON.stringify(part));
    return at < 0 ? GREY : `hue${at}`;
  };
}

const traceLink = ({ trace_id, span_id }: Example): string => link(["traces", trace_id], { span: span_id });
const shortName = ({ kind, table, name, callee }: Part): string =>
  [KINDS[kind], table ?? name ?? callee].filter(Boolean).join(" ");

/** `wholeMs` is the time of the full width. */
function Bar(props: { times: [Part, number][]; wholeMs: number; colour: Colour }): JSX.Element {
  return (
    <div class="division" aria-hidden="true">
      {props.times.map(([part, time]) => (
        <i
          class={props.colour(part)}
          style={{ width: `${(100 * time) / props.wholeMs}%` }}
          title={`${shortName(part)}: ${ms(time)}`}
        />
      ))}
    </div>
  );
}

export function Division({ parts, colour }: { parts: PartTime[]; colour: Colour }): JSX.Element {
  const wholeMs = parts.reduce((sum, row) => sum + row.mean_ms, 0);
  const others = parts.filter((row) => colour(row.part) === GREY);
  const entries = parts
    .filter((row) => !others.includes(row))
    .map((row): [string, string, number] => [colour(row.part), shortName(row.part), row.share]);
  if (others.length > 0) entries.push([GREY, "Other parts", others.reduce((sum, row) => sum + row.share, 0)]);
  return (
    <figure class="shares whole">
      <Bar times={parts.map((row) => [row.part, row.mean_ms])} wholeMs={wholeMs} colour={colour} />
      <ul aria-label={`The ${ms(wholeMs)} of a mean request`}>
        {entries.map(([hue, name, share]) => (
          <li key={hue}>
            <i class={`chip ${hue}`} aria-hidden="true" />
            <span>{name}</span> <b>{percent(100 * share, share < 0.1 ? 1 : 0)}</b>
          </li>
        ))}
      </ul>
    </figure>
  );
}

function PartName({ part, colour }: { part: Part; colour: Colour }): JSX.Element {
  const { kind, name, callee, callee_title } = part;
  return (
    <div class="part">
      <div>
        <i class={`chip ${colour(part)}`} aria-hidden="true" /> <b>{KINDS[kind]}</b>
        {callee && (
          <>
            {" · "}
            <a href={part.is_endpoint && name ? serviceLink(callee, name) : serviceLink(callee)}>
              {(callee_title ?? callee).replaceAll("`", "")}
            </a>
          </>
        )}
      </div>
      {name && <code>{name}</code>}
    </div>
  );
}

function Repeated({ row: { part, repeat } }: { row: PartTime }): JSX.Element | null {
  if (!repeat) return null;
  const origins = repeat.origins.map((origin) => `\`${origin}\``).join(", ");
  return (
    <div class="repeated">
      <span class="badge warn">{part.is_read ? "N+1" : "Repeated"}</span>{" "}
      <a href={traceLink(repeat.example)}>up to {exact(repeat.times)} times a request</a>
      {origins && <Quoted text={`, in ${origins}`} />}
    </div>
  );
}

export function Parts({ parts, colour }: { parts: PartTime[]; colour: Colour }): JSX.Element {
  return (
    <Table
      title="Parts"
      note="The p95 of a query or a call is that of a single one"
      rows={parts}
      limit={12}
      stacks
      columns={{
        Part: (row) => (
          <>
            <PartName part={row.part} colour={colour} />
            <Repeated row={row} />
          </>
        ),
        Share: (row) => <b>{percent(100 * row.share, 1)}</b>,
        "Per request": (row) => ms(row.mean_ms),
        "Calls per request": (row) => exact(row.calls),
        "Total time": (row) => ms(row.total_ms),
        p95: (row) => ms(row.p95_ms),
        Example: (row) => (
          <a href={traceLink(row.example)} aria-label={`Trace of ${shortName(row.part)}`}>
            Trace
          </a>
        ),
      }}
    />
  );
}

export function SideBySide(props: {
  title: string;
  names: [string, string];
  contrast: Contrast;
  colour: Colour;
}): JSX.Element {
  const { contrast, colour, names } = props;
  const wholeMs = Math.max(contrast.before_ms, contrast.after_ms);
  const riseOf = (row: Contrast["parts"][number]): number => row.after_ms - row.before_ms;
  const sides = ["before_ms", "after_ms"] as const;
  const stacked = contrast.parts.toReversed();
  return (
    <Table
      title={props.title}
      note={<a href={traceLink(contrast.example)}>Example trace: {names[1]}</a>}
      lead={sides.map((side, at) => (
        <div key={side} class="side">
          <span>
            {names[at]} <b>{ms(contrast[side])}</b>
          </span>
          <Bar times={stacked.map((row) => [row.part, row[side]])} wholeMs={wholeMs} colour={colour} />
        </div>
      ))}
      rows={contrast.parts.toSorted((one, other) => Math.abs(riseOf(other)) - Math.abs(riseOf(one)))}
      limit={5}
      stacks
      columns={{
        Part: (row) => <PartName part={row.part} colour={colour} />,
        [names[0]]: (row) => ms(row.before_ms),
        [names[1]]: (row) => ms(row.after_ms),
        Difference: (row) => <b>{(riseOf(row) > 0 ? "+" : "") + ms(riseOf(row))}</b>,
        "Calls per request": (row) =>
          row.after_calls === null ? NONE : [...new Set([exact(row.before_calls), exact(row.after_calls)])].join(" → "),
      }}
    />
  );
}
