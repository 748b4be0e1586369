// Notes and images. Nothing is loaded from other hosts.
import type { JSX } from "preact";
import { LOCAL, ask } from "../data/api.ts";
import { useLive } from "../data/live.ts";

const RETRY_MS = 10_000;

/** The backend renders and sanitises the Markdown: a parser would exceed the budget of the scripts. */
export function Note({ content }: { content: string }): JSX.Element {
  const render = (signal: AbortSignal) => ask<{ html: string }>(`${LOCAL}/note`, signal, { content });
  const { data, error } = useLive(content, render, (rendered) => (rendered ? 0 : RETRY_MS));
  if (data) return <div class="markdown" dangerouslySetInnerHTML={{ __html: data.html }} />;
  return (
    <>
      {error && <p class="unknown">{error.message}</p>}
      <p class="note" aria-busy={!error}>
        {content}
      </p>
    </>
  );
}

export function ImageLink({ url }: { url: string }): JSX.Element {
  const label = `Image: ${url.startsWith("data:") ? "embedded" : (url.split(/[?#]/)[0]?.split("/").findLast(Boolean) ?? "no address")}`;
  if (!/^https?:\/\//i.test(url)) return <p class="unknown">{label} (only shown in Datadog)</p>;
  return (
    <a href={url} title={url} target="_blank" rel="noopener noreferrer">
      {label}
    </a>
  );
}
