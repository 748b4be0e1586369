// The verdict of `sightline canary` on the demo's latest release.
import type { JSX } from "preact";
import { exact } from "../data/format.ts";
import { link } from "../data/router.ts";
import { type Look, Panel, SignBadge } from "../ui/parts.tsx";

type Verdict = "worse" | "no_worse" | "too_little_data" | "not_judged";
type Versions = Record<"new" | "stable", { bad: number; total: number }>;

interface Slo extends Versions {
  key: string;
  verdict: Verdict;
  counted: string;
  endpoint: (Versions & { name: string }) | null;
  trace: { id: string } | null;
}

export interface Release {
  kind: string;
  version: string;
  is_running: boolean;
  seconds: number;
  result: { verdict: Verdict; summary: string; slos: Slo[] } | null;
  error: string;
}

const LOOKS: Record<Verdict, Look> = {
  worse: ["bad", "Worse", "▲"],
  no_worse: ["ok", "No worse", "✓"],
  too_little_data: ["none", "Too little data", "○"],
  not_judged: ["odd", "Not judged", "?"],
};

export function ReleaseVerdict({ release, isPaging }: { release: Release; isPaging: boolean }): JSX.Element {
  const { result, error } = release;
  return (
    <Panel title="The verdict" aside={result && `after ${release.seconds} s`}>
      <p role="status">{describeRelease(release)}</p>
      {error && <pre class="failed code">{error}</pre>}
      {result && (
        <>
          <p>
            <SignBadge look={LOOKS[result.verdict]} /> <strong>{result.summary}</strong>
          </p>
          <p>{isPaging ? "A page is on; see above." : "No page is on."}</p>
          <ul>
            {result.slos.map((slo) => (
              <li key={slo.key}>
                <div>
                  {slo.key} <SignBadge look={LOOKS[slo.verdict]} />
                  {slo.counted && <p class="muted">{`Its ${slo.counted}: ${describeCounts(slo)}`}</p>}
                  {slo.endpoint && <p class="muted">{`${slo.endpoint.name}: ${describeCounts(slo.endpoint)}`}</p>}
                  <p>{slo.trace && <a href={link(["traces", slo.trace.id])}>Open an example trace</a>}</p>
                </div>
              </li>
            ))}
          </ul>
        </>
      )}
    </Panel>
  );
}

function describeRelease({ kind, version, is_running, result, error }: Release): string {
  const name = `Catalog ${version}`;
  if (!kind) return "No new version is running. Start a release.";
  if (error) return `${name} was stopped by an error, without a verdict.`;
  if (result?.verdict === "worse") return `${name} was stopped, as a rollout would abort.`;
  if (result?.verdict === "no_worse")
    return `A rollout would now promote catalog ${version}. The demo stops it instead.`;
  if (!is_running) return `${name} was stopped before a verdict.`;
  return result ? `${name} is compared with the stable version every 10 seconds…` : `${name} is starting…`;
}

function describeCounts({ new: fresh, stable }: Versions): string {
  return `${exact(fresh.bad)} of ${exact(fresh.total)} new, ${exact(stable.bad)} of ${exact(stable.total)} stable`;
}
