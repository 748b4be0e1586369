// Widgets with one value for the whole time range: query value, top list and table.
import type { JSX } from "preact";
import { NONE, exact } from "../data/format.ts";
import { labelOf } from "../data/series.ts";
import type { Definition } from "../data/types.ts";
import { amount, quantity } from "../data/units.ts";
import { Scroll } from "../ui/scroll.tsx";
import type { Values } from "./measure.ts";

export interface Props {
  data: Values;
  definition: Definition;
}

const TOP_ROWS = 10;
const TABLE_ROWS = 100;

export function format(
  value: number | null | undefined,
  column: Values["columns"][number] | undefined,
  digits?: number,
): string {
  if (value === null || value === undefined || !column) return NONE;
  return `${quantity(value, column.unit, digits)} ${column.suffix}`.trim();
}

export function NoData(): JSX.Element {
  return <p class="muted">No data in this time range.</p>;
}

export function selectRows({ data, definition }: Props, usual: number): Values["rows"] {
  const request = definition.requests?.[0];
  const limit = request?.formulas?.[0]?.limit;
  const sign = (limit?.order ?? request?.sort?.order_by?.[0]?.order) === "asc" ? 1 : -1;
  const sorted = data.rows.toSorted((one, other) => sign * ((one.values[0] ?? 0) - (other.values[0] ?? 0)));
  return sorted.slice(0, limit?.count ?? request?.sort?.count ?? usual);
}

export function QueryValue({ data, definition }: Props): JSX.Element {
  const value = data.rows[0]?.values[0] ?? null;
  if (value === null)
    return (
      <p class="value">
        <small>No data</small>
      </p>
    );
  const digits = Math.min(Math.max(definition.precision ?? 2, 0), 10);
  const [number = "", unit] = format(value, data.columns[0], digits).split(/\s(.*)/s);
  return (
    <p class="value" style={{ "--characters": number.length }}>
      {number} {unit && <small>{unit}</small>}
    </p>
  );
}

export function Toplist(props: Props): JSX.Element {
  const rows = selectRows(props, TOP_ROWS);
  const highest = Math.max(...rows.map((row) => row.values[0] ?? 0), 1e-9);
  if (rows.length === 0) return <NoData />;
  return (
    <ol class="toplist">
      {rows.map(({ tags, values: [value] }) => (
        <li key={tags.join()}>
          <i style={{ width: `${(100 * Math.max(value ?? 0, 0)) / highest}%` }} aria-hidden="true" />
          <span>{labelOf(tags) || "all"}</span>
          <b>{format(value, props.data.columns[0])}</b>
        </li>
      ))}
    </ol>
  );
}

/** A column with a heading of its own need not repeat what it counts. */
function formatCell(value: number | null | undefined, column: Values["columns"][number], heading?: string): string {
  return heading && typeof value === "number" && !column.suffix
    ? amount(value, column.unit, exact)
    : format(value, column);
}

export function QueryTable(props: Props): JSX.Element {
  const formulas = props.definition.requests?.[0]?.formulas;
  const { columns } = props.data;
  const rows = selectRows(props, TABLE_ROWS);
  if (rows.length === 0) return <NoData />;
  return (
    <Scroll label={props.definition.title || "Table"}>
      <table class="rows">
        <thead>
          <tr>
            <th scope="col">{rows[0]?.tags.map((tag) => tag.split(":")[0]).join(", ") || "Group"}</th>
            {columns.map((column, at) => (
              <th key={at} scope="col" class="num">
                {column.label}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={row.tags.join()}>
              <th scope="row" class="wrap">
                {labelOf(row.tags) || "all"}
              </th>
              {columns.map((column, at) => (
                <td key={at} class="num">
                  {formatCell(row.values[at], column, formulas?.[at]?.alias)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}
