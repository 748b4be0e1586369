// Filters live in the address: a search can be shared, and Back undoes it.
import { useSignal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef } from "preact/hooks";
import { environments, services } from "../data/contents.ts";
import { place, setQuery } from "../data/router.ts";
import { type Visit, currentVisit } from "../data/visits.ts";

export function Filters({ children, label }: { children: ComponentChildren; label: string }): JSX.Element {
  return (
    <form class="filters" role="search" aria-label={label} onSubmit={(event) => event.preventDefault()}>
      {children}
    </form>
  );
}

export function Choice(props: { name: string; label: string; options: [string, string][] }): JSX.Element {
  const value = place.value.query.get(props.name) ?? "";
  const options = props.options.some(([each]) => each === value) ? props.options : [...props.options, [value, value]];
  return (
    <label>
      <span>{props.label}</span>
      <select value={value} onChange={(event) => setQuery({ [props.name]: event.currentTarget.value })}>
        {options.map(([each, shown]) => (
          <option key={each} value={each}>
            {shown}
          </option>
        ))}
      </select>
    </label>
  );
}

export function ServiceChoice(): JSX.Element {
  return (
    <Choice
      name="service"
      label="Service"
      options={[["", "any"], ...services.value.map((name): [string, string] => [name, name])]}
    />
  );
}

/** Sets `env` in the address. Use it inside `Filters`. */
export function EnvChoice(): JSX.Element {
  return (
    <Choice
      name="env"
      label="Environment"
      options={[["", "any"], ...environments.value.map((name): [string, string] => [name, name])]}
    />
  );
}

/** A text that is looked for a moment after the last key, or at once with Enter. One search is one step of Back. */
export function TextFilter(props: {
  name: string;
  label: string;
  placeholder: string;
  wide?: boolean;
  number?: boolean;
  /** Values to choose from. */
  options?: string[] | null | undefined;
}): JSX.Element {
  const set = place.value.query.get(props.name) ?? "";
  const typed = useSignal(set);
  const list = useId();
  /** The entry of the history that the unfinished typing has made. */
  const typing = useRef<Visit | null>(null);
  const search = (): void => {
    if (typed.value.trim() === set) return;
    setQuery({ [props.name]: typed.value.trim() }, typing.current === currentVisit());
    typing.current = currentVisit();
  };
  useEffect(() => {
    if (typed.value.trim() !== set) typed.value = set;
  }, [set]);
  useEffect(() => {
    if (typed.value === set) return undefined;
    const timer = window.setTimeout(search, 350);
    return () => window.clearTimeout(timer);
  }, [typed.value, set]);
  return (
    <label class={props.wide ? "wide" : ""}>
      <span>{props.label}</span>
      <input
        type="search"
        inputMode={props.number ? "decimal" : "text"}
        value={typed.value}
        placeholder={props.placeholder}
        autocomplete="off"
        spellcheck={false}
        onInput={(event) => {
          typed.value = event.currentTarget.value;
        }}
        onKeyDown={(event) => {
          if (event.key !== "Enter") return;
          search();
          typing.current = null;
        }}
        onBlur={() => (typing.current = null)}
        {...(props.options ? { list } : {})}
      />
      {props.options && (
        <datalist id={list}>
          {props.options.map((value) => (
            <option key={value} value={value} />
          ))}
        </datalist>
      )}
    </label>
  );
}
