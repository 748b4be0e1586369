// A list whose first page is live, and whose other pages are loaded on request.
import { useSignal } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { ask } from "./api.ts";
import { type Live, useHeld, useLive } from "./live.ts";
import { currentVisit } from "./visits.ts";

interface Source<Page, Row> {
  path: (cursor: string | null) => string;
  rows: (page: Page) => Row[];
  next: (page: Page) => string | null;
  identity: (row: Row) => string;
}

export interface Paged<Page, Row> {
  live: Live<Page>;
  rows: Row[];
  /** The number of new rows that `release` shows. */
  waiting: number;
  release: () => void;
  /** Loads the next page; null after the last. */
  more: (() => Promise<void>) | null;
  problem: string;
}

export function usePaged<Page, Row>(key: string, source: Source<Page, Row>): Paged<Page, Row> {
  const live = useLive<Page>(key, () => source.path(null));
  const held = useHeld(key, live.stale ? null : live.data);
  // Once there is a second page, the first stands still: otherwise rows would fall between the two.
  const loaded = useSignal<{ key: string; pages: Page[]; problem: string } | null>(null);
  const visit = currentVisit();
  // After Back, the rows are those that the reader has left, unless they were at the top.
  useMemo(() => {
    const isKept = visit.pages.length > 1 || (visit.pages.length > 0 && visit.scroll > 0);
    if (isKept) loaded.value = { key, pages: visit.pages as Page[], problem: "" };
  }, [visit]);
  const kept = loaded.value?.key === key ? loaded.value : null;
  const first = held.value ?? live.data;
  const pages = kept?.pages ?? (first ? [first] : []);
  if (kept || !live.stale) visit.pages = pages;
  const rows = pages.flatMap(source.rows);
  const shown = new Set(rows.map(source.identity));
  const last = pages.at(-1);
  const cursor = last && !live.stale ? source.next(last) : null;

  async function more(): Promise<void> {
    try {
      loaded.value = { key, pages: [...pages, await ask<Page>(source.path(cursor))], problem: "" };
    } catch (error) {
      loaded.value = { key, pages, problem: error instanceof Error ? error.message : String(error) };
    }
  }

  return {
    live,
    rows,
    waiting: live.data ? source.rows(live.data).filter((row) => !shown.has(source.identity(row))).length : 0,
    release: () => {
      loaded.value = null;
      held.release();
    },
    more: cursor === null ? null : more,
    problem: kept?.problem ?? "",
  };
}
