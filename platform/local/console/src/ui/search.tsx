// What the pages of traces and logs share: the syntax of searches, their mistakes, and facets.
import type { ComponentChildren, JSX } from "preact";
import { count, plural } from "../data/format.ts";
import { type Live, useLive } from "../data/live.ts";
import { place, setQuery } from "../data/router.ts";
import { type Invalid, phrase, splitSearch, term, toggleTerm } from "../data/search.ts";
import { Fold, Loaded } from "./parts.tsx";

interface Facet {
  key: string;
  values: [string, number][];
  more: boolean;
  estimated: boolean;
}

const FACETS_EVERY_MS = 30_000;
const OPEN_FACETS = 6;

/** The results of the search `q`, next to their facets. `question` and `facetsPath` are as for `useLive`. */
export function Results<Page extends { invalid?: Invalid }>(props: {
  live: Live<Page>;
  question: string;
  facetsPath: () => string;
  noun: string;
  example: string;
  children: (page: Page) => ComponentChildren;
}): JSX.Element {
  const { live } = props;
  const facets = useLive<{ total: number; facets: Facet[] }>(props.question, props.facetsPath, (data) =>
    data?.total ? FACETS_EVERY_MS : 5000,
  );
  const search = place.value.query.get("q") ?? "";
  const refused = live.error?.body.invalid as Invalid | undefined;
  const invalid = refused ?? (live.stale ? undefined : live.data?.invalid);
  const part = (start: number, end?: number): string => [...search].slice(start, end).join("");
  return (
    <>
      <p class="syntax">
        Syntax:
        {['"a phrase"', "service:(web OR db*)", "-status:error", "@attribute:value", props.example].map((each) => (
          <code key={each}>{each}</code>
        ))}
      </p>
      {invalid && (
        <div class="failed mistaken" role="alert">
          {invalid.message}. {!refused && "Showing matches of the exact text."}
          <code>
            {part(0, invalid.start)}
            <mark>{part(invalid.start, invalid.end)}</mark>
            {part(invalid.end)}
          </code>
        </div>
      )}
      {!refused && (
        <div class="results">
          <div>
            <Loaded live={live}>{props.children}</Loaded>
          </div>
          <Fold
            class="facets panel"
            open={window.innerWidth > 1020}
            summary={facets.data ? `Facets of ${plural(facets.data.total, props.noun)}` : "Facets"}
          >
            {!live.error && (
              <Loaded live={facets}>
                {(data) =>
                  data.facets.map((facet, index) => (
                    <Values
                      key={facet.key}
                      facet={facet}
                      open={index < OPEN_FACETS}
                      search={invalid ? phrase(search) : search}
                    />
                  ))
                }
              </Loaded>
            )}
          </Fold>
        </div>
      )}
    </>
  );
}

function Values({ facet, open, search }: { facet: Facet; open: boolean; search: string }): JSX.Element {
  const { terms } = splitSearch(search);
  return (
    <Fold class="facet" open={open} summary={facet.key}>
      {facet.values.map(([value, rows]) => {
        const only = term(facet.key, value);
        return (
          <div key={value}>
            <button
              type="button"
              class="quiet"
              title={only}
              aria-pressed={terms.includes(only)}
              onClick={() => setQuery({ q: toggleTerm(search, only) })}
            >
              <span>{value}</span> {facet.estimated && "≈"}
              {count(rows)}
            </button>
            <button
              type="button"
              class="quiet"
              title="Exclude"
              onClick={() => setQuery({ q: toggleTerm(search, `-${only}`) })}
            >
              <span aria-hidden="true">−</span>
              <span class="hidden">Exclude {only}</span>
            </button>
          </div>
        );
      })}
      {facet.more && <small class="muted">and rarer values</small>}
    </Fold>
  );
}
