// The span of time that a page shows: a window that ends now, or two fixed moments.
import { dataEnd, extent } from "./contents.ts";

export const WINDOWS: [number, string][] = [
  [300, "5 min"],
  [900, "15 min"],
  [3600, "1 h"],
  [21600, "6 h"],
  [86400, "24 h"],
  [604800, "7 d"],
];

/** A window leaves this much room, so that the oldest data does not leave it right after the page is entered. */
const HEADROOM = 1.25;

export interface Range {
  window: number;
  from: number | null;
  to: number | null;
}

/** Return the seconds of the shortest window that holds all data until `end`, but at most `usual`. */
export function fitWindow(usual: number, end: number | null): number {
  if (extent.value === null) return usual;
  const needed = (((end ?? extent.value.now) - extent.value.first) / 1000) * HEADROOM;
  return WINDOWS.find(([seconds]) => needed <= seconds && seconds < usual)?.[0] ?? usual;
}

export function rangeOf(query: URLSearchParams, usual: number): Range {
  const number = (name: string): number | null => {
    const value = Number(query.get(name) ?? "");
    return Number.isFinite(value) && value > 0 ? Math.floor(value) : null;
  };
  const from = number("from");
  const to = number("to");
  if (from && to && from < to) return { window: Math.ceil((to - from) / 1000), from, to };
  const end = to ?? dataEnd.value;
  const window = number("window") ?? (to ? 3600 : fitWindow(end === null ? usual : 3600, end));
  return { window, from: end === null ? null : end - window * 1000, to: end };
}

/** Return the moments in milliseconds, a moving window ending now. */
export function moments(range: Range): { from: number; to: number } {
  if (range.from !== null && range.to !== null) return { from: range.from, to: range.to };
  const to = Date.now();
  return { from: to - range.window * 1000, to };
}

/** The range as parameters of a link to another page. */
export function rangeQuery({ window, from, to }: Range): Record<string, number | null> {
  return to === dataEnd.value ? { window } : { from, to };
}

/** The range as parameters of the routes that take a length or two moments. */
export function windowQuery({ window, from, to }: Range): Record<string, number | null> {
  return { window, from, to };
}
