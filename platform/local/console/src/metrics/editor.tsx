// The field for a metric query: an ARIA combobox with completion.
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { LOCAL, withQuery } from "../data/api.ts";
import { useLive } from "../data/live.ts";
import type { Metric, MetricTag } from "../data/types.ts";
import { type Suggestion, findMetrics, suggest } from "./complete.ts";

export function useTags(name: string | undefined): MetricTag[] {
  const path = withQuery(`${LOCAL}/metric-tags`, { name });
  const live = useLive<{ tags: MetricTag[] }>(path, () => path, 30_000);
  return (!live.stale && live.data?.tags) || [];
}

export function QueryEditor({
  query,
  metrics,
  run,
}: {
  query: string;
  metrics: Metric[];
  run: (query: string) => void;
}): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  const draft = useSignal({ text: query, caret: 0, open: false, active: -1 });
  const { text, caret, open, active } = draft.value;
  useLayoutEffect(() => {
    draft.value = { text: query, caret: 0, open: false, active: -1 };
  }, [query]);
  const tags = useTags(findMetrics(text.slice(0, caret)).at(-1));
  const suggestions = open ? suggest(text, caret, metrics, tags) : [];

  function read(): void {
    draft.value = {
      text: input.current?.value ?? "",
      caret: input.current?.selectionStart ?? 0,
      open: true,
      active: -1,
    };
  }
  function close(): void {
    draft.value = { ...draft.value, open: false, active: -1 };
  }
  function accept(suggestion: Suggestion): void {
    if (!input.current) return;
    input.current.value = suggestion.text;
    input.current.setSelectionRange(suggestion.caret, suggestion.caret);
    read();
  }
  function handleKey(event: KeyboardEvent): void {
    const chosen = suggestions[event.key === "Tab" && !event.shiftKey && text ? Math.max(active, 0) : active];
    if (event.key === "ArrowDown" || event.key === "ArrowUp") {
      event.preventDefault();
      const next = event.key === "ArrowDown" ? active + 1 : Math.max(active, 0) - 1 + suggestions.length;
      if (suggestions.length > 0) draft.value = { ...draft.value, active: next % suggestions.length };
      else read();
    } else if ((event.key === "Enter" || event.key === "Tab") && chosen) {
      event.preventDefault();
      accept(chosen);
    } else if (["Escape", "ArrowLeft", "ArrowRight", "Home", "End"].includes(event.key)) {
      close();
    }
  }

  return (
    <form
      class="editor"
      onSubmit={(event) => {
        event.preventDefault();
        close();
        run(draft.value.text.trim());
      }}
    >
      <input
        ref={input}
        type="text"
        role="combobox"
        aria-label="Query"
        aria-autocomplete="list"
        aria-controls="suggestions"
        aria-expanded={suggestions.length > 0}
        aria-activedescendant={suggestions[active] ? `suggestion-${active}` : undefined}
        placeholder="sum:metric{tag:value} by {tag}"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={text}
        onInput={read}
        onClick={read}
        onBlur={close}
        onKeyDown={handleKey}
      />
      <button type="submit" class="button primary">
        Run
      </button>
      {/* Pressing a suggestion must not take the focus from the field. */}
      <ul
        id="suggestions"
        role="listbox"
        aria-label="Suggestions"
        hidden={suggestions.length === 0}
        onMouseDown={(event) => event.preventDefault()}
      >
        {suggestions.map((suggestion, at) => (
          <li
            key={suggestion.text}
            id={`suggestion-${at}`}
            role="option"
            aria-selected={at === active}
            onClick={() => accept(suggestion)}
          >
            <code>{suggestion.label}</code> <span class="muted nowrap">{suggestion.note}</span>
          </li>
        ))}
      </ul>
    </form>
  );
}
