// The details of a span or log line.
import type { JSX } from "preact";
import { clock, ms, plural, text } from "../data/format.ts";
import { link } from "../data/router.ts";
import { resourceTerm } from "../data/search.ts";
import type { LogRow, TracePage } from "../data/types.ts";
import { LogText } from "../ui/log.tsx";
import { Badge, ServiceName } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import type { Item, Node } from "./tree.ts";

const FIRST = [
  "error.type",
  "error.message",
  "error.msg",
  "error.stack",
  "http.response.status_code",
  "http.status_code",
  "http.route",
];

const STACKS = ["error.stack", "exception.stacktrace", "exception"];

const withoutStacks = (values: Record<string, unknown>): Record<string, unknown> =>
  Object.fromEntries(Object.entries(values).filter(([key]) => !STACKS.includes(key)));

/** The error and stack trace of a span or log line, as wide as the waterfall. */
export function ErrorPanel({ item }: { item: Item }): JSX.Element | null {
  const values = item.kind === "span" ? item.node.span.tags : item.log.attributes;
  const read = (keys: string[]): string[] => [
    ...new Set(
      keys
        .map((key) => values[key])
        .filter(Boolean)
        .map(text),
    ),
  ];
  const message = read(["error.type", "exception.type", "error.message", "error.msg", "exception.message"]).join(": ");
  const stack = read(STACKS).join("\n");
  if (!message && !stack) return null;
  return (
    <section class="panel error-panel" aria-label="Error">
      <p class="bad-text">{message}</p>
      <Scroll key={stack} label="Stack trace">
        <pre>{stack}</pre>
      </Scroll>
    </section>
  );
}

export function Detail({ item, page }: { item: Item; page: TracePage }): JSX.Element {
  return (
    <aside class="detail" aria-label="Details" data-open>
      {item.kind === "span" ? <SpanDetail node={item.node} page={page} /> : <LogDetail log={item.log} />}
    </aside>
  );
}

function SpanDetail({ node, page }: { node: Node; page: TracePage }): JSX.Element {
  const { span } = node;
  const start = Number(BigInt(page.start_ns) / 1000000n);
  const from = start - 60_000;
  const to = start + Math.ceil(page.duration_ns / 1e6) + 60_000;
  const logs = page.logs.filter((log) => log.span_id === span.span_id);
  return (
    <>
      <h2>
        <ServiceName name={span.service} /> {span.error && <Badge state="ALERT" text="Error" />}
      </h2>
      <p class="resource">{span.resource}</p>
      <dl class="pairs">
        <Pair name="operation" value={span.name} />
        <Pair name="kind" value={`${span.kind}${span.type && span.type !== span.kind ? `, ${span.type}` : ""}`} />
        <Pair name="start" value={`+${ms(span.start_offset_ns / 1e6)}`} />
        {node.fold ? (
          <Pair
            name="repeated"
            value={`${plural(node.fold.count, "span")}, ${ms(node.fold.sumNs / 1e6)} together; this is the first`}
          />
        ) : (
          <Pair name="duration" value={`${ms(span.duration_ns / 1e6)}, ${ms(node.selfNs / 1e6)} self time`} />
        )}
        <Pair name="source" value={span.source} />
        <Pair name="span ID" value={span.span_id} />
      </dl>
      <p class="links">
        <a href={link(["traces"], { service: span.service, q: resourceTerm(span.resource), from: from - 840_000, to })}>
          Similar traces
        </a>
        {["server", "consumer"].includes(span.kind) && (
          <a href={link(["services", span.service, span.resource], { from: from - 840_000, to })}>
            Time of this endpoint
          </a>
        )}
        <a href={link(["logs"], { service: span.service, from, to })}>Logs at this time</a>
      </p>
      {logs.length > 0 && (
        <>
          <h3>Logs</h3>
          <ul class="lines">
            {logs.map((log) => (
              <li key={log.at_ns}>
                <span class={`level ${log.level}`}>{log.level}</span> <LogText log={log} />
              </li>
            ))}
          </ul>
        </>
      )}
      <h3>Attributes</h3>
      <Attributes values={withoutStacks(span.tags)} />
    </>
  );
}

function LogDetail({ log }: { log: LogRow }): JSX.Element {
  return (
    <>
      <h2>
        <ServiceName name={log.service} /> <span class={`level ${log.level}`}>{log.level}</span>
      </h2>
      <p class="message">{log.message}</p>
      <dl class="pairs">
        <Pair name="at" value={clock(log.at, true)} />
      </dl>
      <h3>Attributes</h3>
      <Attributes values={withoutStacks(log.attributes)} />
    </>
  );
}

function Pair({ name, value }: { name: string; value: string }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}

/** Attributes by name, those about errors first. */
export function Attributes({ values }: { values: Record<string, unknown> }): JSX.Element {
  const rank = (key: string): number => (FIRST.includes(key) ? FIRST.indexOf(key) : FIRST.length);
  const rows = Object.entries(values).sort(([one], [other]) => rank(one) - rank(other) || one.localeCompare(other));
  if (rows.length === 0) return <p class="muted">None.</p>;
  return (
    <dl class="pairs mono">
      {rows.map(([key, value]) => (
        <Pair key={key} name={key} value={text(value)} />
      ))}
    </dl>
  );
}
