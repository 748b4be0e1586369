// The list widget: logs or events that match a search.
import type { JSX } from "preact";
import { LOCAL, ask, withQuery } from "../data/api.ts";
import { NONE, exact, text } from "../data/format.ts";
import type { Definition } from "../data/types.ts";
import { Time } from "../ui/parts.tsx";
import { Scroll } from "../ui/scroll.tsx";
import { type Selection, fillVariables } from "./measure.ts";
import { NoData } from "./values.tsx";

interface Stream {
  columns: string[];
  rows: unknown[][];
  total: number;
}

const DEFAULT_COLUMNS = new Map([
  ["timestamp", "Time"],
  ["status_line", "Status"],
  ["content", "Content"],
]);

export async function measureStream(
  definition: Definition,
  { variables, from, to }: Selection,
  signal: AbortSignal,
): Promise<Stream> {
  const { query, columns: given } = definition.requests?.[0] ?? {};
  const columns = given?.length ? given.map((column) => column.field) : [...DEFAULT_COLUMNS.keys()];
  const search = fillVariables(query?.query_string ?? "", variables);
  const path = withQuery(`${LOCAL}/stream`, {
    source: query?.data_source,
    query: search,
    sort: query?.sort?.column,
    order: query?.sort?.order,
    from,
    to,
  });
  return {
    ...(await ask<Stream>(`${path}&${new URLSearchParams(columns.map((column) => ["column", column]))}`, signal)),
    columns,
  };
}

function Cell({ column, value }: { column: string; value: unknown }): JSX.Element {
  if (value === null) return <td class="muted">{NONE}</td>;
  if (column === "timestamp" || column === "time")
    return (
      <td class="nowrap">
        <Time at={Number(value) * 1000} />
      </td>
    );
  if (column === "status_line" || column === "status")
    return (
      <td>
        <span class={`level ${value}`}>{text(value)}</span>
      </td>
    );
  return <td>{text(value)}</td>;
}

export function ListStream({
  data: { columns, rows, total },
  definition,
}: {
  data: Stream;
  definition: Definition;
}): JSX.Element {
  if (total === 0) return <NoData />;
  return (
    <>
      <Scroll label={definition.title || "List"}>
        <table class="rows">
          <thead>
            <tr>
              {columns.map((column, at) => (
                <th key={at} scope="col" class={definition.requests?.[0]?.columns?.[at]?.width}>
                  {column === "service" ? "Service" : (DEFAULT_COLUMNS.get(column) ?? column)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, position) => (
              <tr key={position}>
                {columns.map((column, at) => (
                  <Cell key={at} column={column} value={row[at]} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </Scroll>
      {total > rows.length && (
        <p class="muted">
          The first {rows.length} of {exact(total)} are shown.
        </p>
      )}
    </>
  );
}
