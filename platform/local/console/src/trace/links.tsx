// Tells the charts inside it which traces belong to their time.
import { type ComponentChildren, type JSX, createContext } from "preact";
import { link } from "../data/router.ts";

/** The address of the traces between two Unix seconds. */
export const TracesAt = createContext<((from: number, to: number) => string) | null>(null);

/** With `lookBackS`, a value stands for so many seconds before its moment, as a monitor's does. */
export function LinkTraces(props: {
  filter: object | null;
  lookBackS?: number;
  children: ComponentChildren;
}): JSX.Element {
  const address = (from: number, to: number): string =>
    link(["traces"], { ...props.filter, from: (from - (props.lookBackS ?? 0)) * 1000, to: to * 1000 });
  return <TracesAt.Provider value={address}>{props.children}</TracesAt.Provider>;
}

/** The service and environment of queries, each if they select exactly one. */
export function findScope(queries: string): { service: string | undefined; env: string | undefined } {
  const findOnly = (key: string): string | undefined => {
    const terms = queries.matchAll(new RegExp(`(?<![\\w.@!-]|NOT )${key}:([^\\s,(){}"\\\\]+)`, "g"));
    const [value, other] = new Set([...terms].map((term) => term[1]));
    return other || value?.includes("*") ? undefined : value;
  };
  return { service: findOnly("service"), env: findOnly("env") };
}
