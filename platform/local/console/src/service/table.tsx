// The tables of a service's page and of the map: a name, then numbers.
import type { ComponentChildren, JSX } from "preact";
import { count, ms, ratio } from "../data/format.ts";
import { link, place } from "../data/router.ts";
import { errorTone, Limited, Panel, ServiceName } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import type { Edge, Requests } from "./types.ts";

/** The content of each column, by its heading. */
type Columns<T> = Record<string, (row: T) => ComponentChildren>;

export const failed = (share: number): JSX.Element => <span class={errorTone(share)}>{ratio(share)}</span>;

export const REQUESTS: Columns<Requests> = {
  Requests: (row) => count(row.requests),
  Errors: (row) => failed(row.errors / row.requests),
  p50: (row) => ms(row.p50_ms),
  p95: (row) => ms(row.p95_ms),
};

export const CALLS: Columns<Edge> = {
  Calls: (edge) => count(edge.calls),
  Failed: (edge) => failed(edge.errors / edge.calls),
  p95: (edge) => ms(edge.p95_ms),
};

/** The page of a service, a store or a service's endpoint, with the time range and environment of this page. */
export function serviceLink(...names: string[]): string {
  const query = { ...Object.fromEntries(place.value.query), service: null, version: null, baseline: null };
  return link(["services", ...names], query);
}

/** A link to one end of an edge. */
export function linkTo(end: "from" | "to"): (edge: Edge) => JSX.Element {
  return (edge) => (
    <a href={serviceLink(edge[end])}>
      {edge[`${end}_kind`] === "service" ? (
        <ServiceName name={edge[end]} />
      ) : (
        (end === "to" && edge.to_title) || edge[end]
      )}
    </a>
  );
}

/** A panel with a table, whose first `names` columns are text. It shows the first rows, in the given `order`. */
export function Table<T>(props: {
  title: string;
  rows: T[];
  columns: Columns<NoInfer<T>>;
  names?: number;
  note?: ComponentChildren;
  /** What stands above the table. */
  lead?: ComponentChildren;
  limit?: number;
  /** On a phone, each row's name has a line of its own above the numbers. */
  stacks?: boolean;
  order?: (one: T, other: T) => number;
}): JSX.Element {
  const { title, rows, columns, names = 1, note, limit = 50, order = () => 0 } = props;
  if (rows.length === 0)
    return (
      <Panel title={title}>
        <p class="muted">None in this time range.</p>
      </Panel>
    );
  return (
    <Panel title={title} aside={note}>
      {props.lead}
      <Limited items={rows} limit={limit}>
        {(shown) => (
          <Scroll label={title}>
            <table class={props.stacks ? "rows stacks" : "rows"}>
              <thead>
                <tr>
                  {Object.keys(columns).map((name, at) => (
                    <th scope="col" class={at < names ? "" : "num"}>
                      {name}
                    </th>
                  ))}
                </tr>
              </thead>
              <tbody>
                {shown.toSorted(order).map((row) => (
                  <tr>
                    {Object.entries(columns).map(([name, show], at) =>
                      at < names ? (
                        <th scope="row" class={names > 1 ? "" : "wrap"}>
                          {show(row)}
                        </th>
                      ) : (
                        <td class="num" data-name={name}>
                          {show(row)}
                        </td>
                      ),
                    )}
                  </tr>
                ))}
              </tbody>
            </table>
          </Scroll>
        )}
      </Limited>
    </Panel>
  );
}
