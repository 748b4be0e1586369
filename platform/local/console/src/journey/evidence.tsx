// What a run left of each failed try: screenshot, console log, HAR and Playwright's trace.
import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { exact } from "../data/format.ts";
import { Panel } from "../ui/parts.tsx";
import type { EvidenceFile, RunPage } from "./types.ts";

export function Evidence({ page }: { page: RunPage }): JSX.Element {
  const { run, details, files, check } = page;
  const tries = [...new Set(files.map((file) => file.name.slice(0, file.name.indexOf("/"))))];
  const absent = Object.entries(details?.evidence ?? {}).filter(([name]) => !files.some((file) => file.name === name));
  const problem = details?.evidence_error;
  const none = !!details && run.cause !== "passed" && check.kind === "journey" && files.length + absent.length === 0;
  return (
    <>
      {tries.map((name) => (
        <Try key={name} runId={run.run_id} name={name} files={files} />
      ))}
      {(problem || none || absent.length > 0) && (
        <Panel title="Missing evidence">
          {problem && <p class="reason">{problem}</p>}
          {none && !problem && <p class="muted">The runner saved no evidence of this run.</p>}
          {absent.length > 0 && (
            <>
              <p class="muted">
                These files are on the runner, but not here: they are still on their way, are larger than 32 MiB, or
                have expired.
              </p>
              <ul class="mono">
                {absent.map(([name, path]) => (
                  <li key={name}>{path}</li>
                ))}
              </ul>
            </>
          )}
        </Panel>
      )}
    </>
  );
}

function size({ size: bytes }: EvidenceFile): string {
  return bytes < 1e6 ? `${exact(Math.ceil(bytes / 1e3))} kB` : `${exact(bytes / 1e6, 1)} MB`;
}

function Try({ runId, name, files }: { runId: string; name: string; files: EvidenceFile[] }): JSX.Element {
  const [screenshot, log, har, trace] = ["screenshot.png", "console.log", "network.har", "trace.zip"].map((each) =>
    files.find((file) => file.name === `${name}/${each}`),
  );
  const address = (file: EvidenceFile): string => `${LOCAL}/runs/${runId}/evidence/${file.name}`;
  const label = name.replace("-", " ");
  return (
    <Panel title={`Evidence of ${label}`}>
      <div class={screenshot ? "halves evidence" : "evidence"}>
        {screenshot && (
          <a class="screenshot" href={address(screenshot)} target="_blank" rel="noopener">
            <img src={address(screenshot)} alt={`The page at the end of ${label}`} />
          </a>
        )}
        <div class="files">
          <p class="downloads">
            {trace && (
              <a class="button" href={address(trace)} download>
                Download the trace <span class="muted">{size(trace)}</span>
              </a>
            )}
            {har && (
              <a class="button" href={address(har)} download>
                Download the HAR <span class="muted">{size(har)}</span>
              </a>
            )}
            {log?.truncated && (
              <a class="button" href={address(log)} download>
                Download the console log <span class="muted">{size(log)}</span>
              </a>
            )}
          </p>
          {trace && (
            <>
              <h3>Open the trace in Playwright's viewer</h3>
              <pre class="code excerpt command">
                playwright show-trace {runId.slice(0, 8)}-{name}-trace.zip
              </pre>
            </>
          )}
          {log && (
            <>
              <h3>{log.truncated ? "End of the console log" : "Console log"}</h3>
              <pre class="code excerpt" tabIndex={0} role="group" aria-label={`Console log of ${label}`}>
                {log.text || <span class="muted">The page logged nothing.</span>}
              </pre>
            </>
          )}
        </div>
      </div>
    </Panel>
  );
}
