// Writes searches in Datadog's syntax.

/** What is wrong with a search; `start` and `end` count code points. */
export interface Invalid {
  message: string;
  start: number;
  end: number;
}

export function phrase(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

/** The term that finds exactly this value. */
export function term(key: string, value: string): string {
  return `${key.replace(/[^\w@./-]/gu, "\\$&")}:${/^[\w./-]+$/.test(value) ? value : phrase(value)}`;
}

/** The term for a resource, or for the beginning of a long one, such as a query. */
export function resourceTerm(resource: string): string {
  const start = [...resource].slice(0, 200).join("");
  return term("resource_name", start) + (start === resource ? "" : "*");
}

/** Split off the `key:value` terms at the end of a search that every result must match. */
export function splitSearch(search: string): { rest: string; terms: string[] } {
  const words = search.match(/\s*("(\\.|[^"\\])*"|\\.|\S)+/g) ?? [];
  const bare = (text: string): string => text.replace(/"(\\.|[^"\\])*"|\\./g, "x");
  let outer = bare(search);
  while (/\([^()]*\)/.test(outer)) outer = outer.replace(/\([^()]*\)/g, " ");
  if (/\b(OR|AND|NOT)\b|\|\||&&/.test(outer)) return { rest: `(${search})`, terms: [] };
  const first = words.findLastIndex((word) => !/^[^()]+:[^()]+$/.test(bare(word))) + 1;
  return { rest: words.slice(0, first).join(""), terms: words.slice(first).map((word) => word.trim()) };
}

/** Add a term to a search, or remove it. An exclusion replaces the term that it contradicts. */
export function toggleTerm(search: string, wanted: string): string {
  const { rest, terms } = splitSearch(search);
  const others = terms.filter((each) => each !== wanted && `-${each}` !== wanted);
  return [rest, ...others, terms.includes(wanted) ? "" : wanted].join(" ").trim();
}
