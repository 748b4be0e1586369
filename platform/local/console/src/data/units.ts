// Formats values with their units, which have Datadog's names.
import { count, exact, ms, percent } from "./format.ts";
import type { Unit } from "./types.ts";

export const NO_UNIT: Unit = { name: "", per: "", currency: "" };

const table = <T>(entries: Record<string, T>): Map<string, T> => new Map(Object.entries(entries));
const MILLISECONDS = table({
  nanosecond: 1e-6,
  microsecond: 1e-3,
  millisecond: 1,
  second: 1000,
  minute: 60_000,
  hour: 3_600_000,
});
const BYTES = table({ byte: 1, kibibyte: 2 ** 10, mebibyte: 2 ** 20, gibibyte: 2 ** 30, tebibyte: 2 ** 40 });
const CURRENCIES = table({ dollar: "USD", euro: "EUR", pound: "GBP", yen: "JPY" });
export const CURRENCY_CODES = new Set(Intl.supportedValuesOf("currency"));
const PER = table({ second: "s", minute: "min", hour: "h" });

function formatBytes(value: number): string {
  const power = Math.min(Math.max(Math.floor(Math.log2(Math.abs(value) || 1) / 10), 0), 4);
  return `${exact(value / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

/** Format a value whose unit has a symbol; null for things that are counted. */
function withSymbol(value: number, unit: Unit, digits?: number): string | null {
  const milliseconds = MILLISECONDS.get(unit.name);
  if (milliseconds) return ms(value * milliseconds);
  const bytes = BYTES.get(unit.name);
  if (bytes) return formatBytes(value * bytes);
  if (unit.name === "percent") return percent(value, digits ?? (Math.abs(value) < 1 ? 4 : 2));
  const currency = CURRENCIES.get(unit.name) ?? (unit.currency || unit.name);
  if (!CURRENCY_CODES.has(currency)) return null;
  const money = new Intl.NumberFormat("en-US", { style: "currency", currency });
  // `unit.currency` is only set for minor units.
  return money.format(unit.currency ? value / 10 ** (money.resolvedOptions().maximumFractionDigits ?? 2) : value);
}

const per = (unit: Unit): string => (unit.per ? `/${PER.get(unit.per) ?? unit.per}` : "");

function pluralOf(name: string): string {
  if (/[^aeiou]y$/.test(name)) return `${name.slice(0, -1)}ies`;
  if (/(ss|x|ch|sh)$/.test(name)) return `${name}es`;
  return name.endsWith("s") ? name : `${name}s`;
}

/** A value with its whole unit: "271 orders", "350 ms", "€12.50". */
export function quantity(value: number, unit: Unit, digits?: number): string {
  const noun = unit.name && ` ${value === 1 ? unit.name : pluralOf(unit.name)}`;
  return (withSymbol(value, unit, digits) ?? exact(value, digits) + noun) + per(unit);
}

/** A value without the name of what is counted, for axes and thresholds. */
export function amount(value: number, unit: Unit, plain: (value: number) => string = count): string {
  return (withSymbol(value, unit) ?? plain(value)) + per(unit);
}
