// The feedback that analysts gave in the console: what it covers, until when, and the way to revoke it.
import type { JSX } from "preact";
import { LOCAL } from "../data/api.ts";
import { link } from "../data/router.ts";
import { Fact, Fold, Limited, Panel, SignBadge } from "../ui/parts.tsx";
import { SignedForm } from "./form.tsx";
import { Utc } from "./parts.tsx";
import type { Feedback } from "./types.ts";

export function FeedbackList({ entries, done }: { entries: Feedback[]; done: () => void }): JSX.Element | null {
  if (entries.length === 0) return null;
  return (
    <Panel title="Feedback">
      <Limited items={entries.toReversed()} limit={20}>
        {(shown) => (
          <ul class="list feedback">
            {shown.map((entry) => (
              <Entry key={entry.id} entry={entry} done={done} />
            ))}
          </ul>
        )}
      </Limited>
    </Panel>
  );
}

function Entry({ entry, done }: { entry: Feedback; done: () => void }): JSX.Element {
  const active = !entry.revoked && entry.expires * 1000 > Date.now();
  const { revocation } = entry;
  return (
    <li>
      <SignBadge look={active ? ["ok", "Active", "✓"] : ["none", entry.revoked ? "Revoked" : "Expired", "○"]} />{" "}
      <a href={link(["security", entry.incident])}>{entry.actor}</a>
      <dl class="pairs">
        <Fact name="Actions">
          <code>{entry.actions.join(", ")}</code>
        </Fact>
        <Fact name="Places">{entry.places.filter(Boolean).join(", ")}</Fact>
        <Fact name="Marks">{entry.marks.join(", ")}</Fact>
        <Fact name="Expires">
          <Utc at={entry.expires} /> UTC
        </Fact>
        <Fact name="Why">
          {entry.reason} ({entry.author})
        </Fact>
        <Fact name="Revoked">{revocation && `${revocation.note} (${revocation.author})`}</Fact>
      </dl>
      {active && (
        <Fold summary="Revoke">
          <SignedForm path={`${LOCAL}/security/feedback/${entry.id}/revoke`} button="Revoke feedback" done={done} />
        </Fold>
      )}
    </li>
  );
}
