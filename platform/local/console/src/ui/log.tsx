// The text of a log line: its message, its request, and the reason of a failure.
import type { JSX } from "preact";
import { text } from "../data/format.ts";
import type { LogRow } from "../data/types.ts";

// The names that Sightline, OpenTelemetry and Datadog use.
const METHOD = ["method", "http.request.method", "http.method"];
const ROUTE = ["route", "http.route", "path", "url.path", "http.url_details.path"];
const STATUS = ["status", "status_", "status_code", "http.response.status_code", "http.status_code"];
const KIND = ["reason", "failure_reason", "problem", "error.kind", "error.type", "exception.type"];
const DETAIL = ["detail", "error.message", "exception.message", "error"];
const TRACEBACK = ["exception", "exc_info", "exception.stacktrace", "error.stack"];

/** The first of some attributes that has a simple value; a name with dots may also be nested. */
function findAttribute(log: LogRow, names: string[]): string {
  for (const name of names) {
    const nested = name
      .split(".")
      .reduce<unknown>((inner, key) => (inner as Record<string, unknown> | null)?.[key], log.attributes);
    const value = log.attributes[name] ?? nested;
    if (value && typeof value !== "object") return text(value);
  }
  return "";
}

/** Why something failed: by the line's attributes, by the end of its traceback, or else by the error of its span. */
function findReason(log: LogRow, spanError: string): string[] {
  const exception = findAttribute(log, TRACEBACK)
    .split("\n")
    .findLast((line) => /^[\w.]+(: |$)/.test(line));
  const own = [findAttribute(log, KIND), findAttribute(log, DETAIL) || (exception ?? "")].filter(Boolean);
  const failed =
    ["error", "critical", "alert", "emergency"].includes(log.level) || Number(findAttribute(log, STATUS)) >= 500;
  const parts = own.length === 0 && failed ? spanError.split(/: (.*)/s) : own;
  return parts.filter((part) => !log.message.includes(part));
}

export function LogText({ log, spanError }: { log: LogRow; spanError?: string }): JSX.Element {
  const request = [
    log.request?.method ?? findAttribute(log, METHOD),
    log.request?.route ?? findAttribute(log, ROUTE),
    log.request?.status ?? findAttribute(log, STATUS),
  ].filter(Boolean);
  const reason = findReason(log, spanError ?? log.request?.error ?? "");
  return (
    <>
      {log.message}
      {request.length > 0 && <span class="log-request"> {request.join(" ")}</span>}
      {reason.length > 0 && <span class="log-reason"> {reason.join(": ")}</span>}
    </>
  );
}
