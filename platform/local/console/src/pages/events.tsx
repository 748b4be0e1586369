import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { usePaged } from "../data/paging.ts";
import { moments, rangeOf } from "../data/range.ts";
import { link, place } from "../data/router.ts";
import type { EventRow } from "../data/types.ts";
import { Badge, Empty, Loaded, NextPage, Panel, Tags, Time, Waiting } from "../ui/parts.tsx";
import { RangePicker } from "../ui/range.tsx";
import { Heading } from "../ui/shell.tsx";

export function EventsPage(): JSX.Element {
  const { query } = place.value;
  const id = query.get("id");
  // Monitors notify after the data has ended too, so the usual range would hide their events.
  const range = query.has("window") || query.has("from") ? rangeOf(query, 3600) : null;
  const { live, ...held } = usePaged<{ events: EventRow[]; next: string | null }, EventRow>(String(query), {
    path: (cursor) => withQuery(`${LOCAL}/events`, { ...(range && moments(range)), id, cursor, limit: 200 }),
    rows: (page) => page.events,
    next: (page) => page.next,
    identity: (row) => String(row.id),
  });
  return (
    <>
      <Heading title="Events">
        {(range || id) && (
          <a class="button" href="#/events">
            All events
          </a>
        )}
        {range && <RangePicker range={range} />}
      </Heading>
      <Loaded live={live}>
        {() => (
          <Panel>
            <Waiting count={held.waiting} release={held.release} />
            {held.rows.length === 0 ? (
              <Empty title="No events">Posted events, notifications of monitors and injected faults appear here.</Empty>
            ) : (
              <ol class="events" data-rows>
                {held.rows.map((row) => (
                  <Row key={row.id} row={row} />
                ))}
              </ol>
            )}
            <NextPage label="Older events" more={held.more} problem={held.problem} />
          </Panel>
        )}
      </Loaded>
    </>
  );
}

function Row({ row }: { row: EventRow }): JSX.Element {
  return (
    <li>
      <div class="when">
        <Time at={row.at} />
      </div>
      <div class="mark">{row.state ? <Badge state={row.state} /> : <span class="badge none">{row.kind}</span>}</div>
      <div class="what">
        {row.monitor_id ? <a href={link(["monitors", row.monitor_id])}>{row.title}</a> : <strong>{row.title}</strong>}
        <div class="markdown" dangerouslySetInnerHTML={{ __html: row.html }} />
        {!row.monitor_id && row.tags.length > 0 && <Tags tags={row.tags} />}
      </div>
    </li>
  );
}
