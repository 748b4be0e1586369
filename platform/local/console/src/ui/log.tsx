// The text of a log line: its message, its request, and the reason of a failure.
import type { JSX } from "preact";
import { text } from "../data/format.ts";
import type { LogRow } from "../data/types.ts";

// The names that Sightline, OpenTelemetry and Datadog use.
const METHOD = ["method", "http.request.method", "http.method"];
const ROUTE = ["route", "http.route", "path", "url.path", "http.url_details.path"];
const STATUS = ["status", "status_code", "http.response.status_code", "http.status_code"];
const KIND = ["reason", "failure_reason", "problem", "error.kind", "error.type", "exception.type"];
const DETAIL = ["detail", "error.message", "exception.message", "error"];

/** The first of some attributes that has a simple value; a name with dots may also be nested. */
function findAttribute(log: LogRow, names: string[]): string {
  for (const name of names) {
    const nested = name.split(".").reduce<unknown>((inner, key) => (inner as Record<string, unknown> | null)?.[key], log.attributes);
    const value = log.attributes[name] ?? nested;
    if (value && typeof value !== "object") return text(value);
  }
  return "";
}

export function LogText({ log }: { log: LogRow }): JSX.Element {
  const request = [
    findAttribute(log, METHOD) || log.request?.method,
    findAttribute(log, ROUTE) || log.request?.route,
    findAttribute(log, STATUS) || log.request?.status,
  ].filter(Boolean);
  const reason = [findAttribute(log, KIND), findAttribute(log, DETAIL)].filter((part) => !log.message.includes(part));
  return (
    <>
      {log.message}
      {request.length > 0 && <span class="log-request"> {request.join(" ")}</span>}
      {reason.length > 0 && <span class="log-reason"> {reason.join(": ")}</span>}
    </>
  );
}
