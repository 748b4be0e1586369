// The state of a monitor in words: "271 orders in 5 min, below 100,000".
import { exact, period } from "../data/format.ts";
import type { GroupState, Measurement, State } from "../data/types.ts";
import { amount, quantity } from "../data/units.ts";

const COMPARATORS: Record<Measurement["comparator"], [string, (value: number, threshold: number) => boolean]> = {
  ">": ["above", (value, threshold) => value > threshold],
  ">=": ["at or above", (value, threshold) => value >= threshold],
  "<": ["below", (value, threshold) => value < threshold],
  "<=": ["at or below", (value, threshold) => value <= threshold],
  "==": ["equal to", (value, threshold) => value === threshold],
  "!=": ["not equal to", (value, threshold) => value !== threshold],
};
const AGGREGATORS: Record<string, string> = {
  sum: "",
  count: "",
  avg: " on average",
  min: " at the lowest",
  max: " at the highest",
};
const CURRENT: Record<string, string> = { "1h": "this hour", "1d": "today", "1mo": "this month" };

export function describeThreshold(measurement: Pick<Measurement, "comparator" | "unit">, threshold: number): string {
  return `${COMPARATORS[measurement.comparator][0]} ${amount(threshold, measurement.unit, exact)}`;
}

function describeComparison(measurement: Measurement, value: number, state: State): string {
  const { critical, warning, unit } = measurement;
  const passes = COMPARATORS[measurement.comparator][1];
  if (passes(value, critical)) return `, ${describeThreshold(measurement, critical)}`;
  const recovery =
    state === "ALERT" ? measurement.critical_recovery : state === "WARN" ? measurement.warning_recovery : null;
  const warns = state !== "ALERT" && warning !== null && passes(value, warning);
  if (!warns && recovery !== null) return `; recovers at ${amount(recovery, unit, exact)}`;
  return `${warns ? `, ${describeThreshold(measurement, warning)}` : ""}; alerts ${describeThreshold(measurement, critical)}`;
}

export function describeState({
  measurement,
  state,
  reason,
}: Pick<GroupState, "measurement" | "state" | "reason">): string {
  // An incomplete window has a value, but that does not decide the state.
  if (!measurement || reason.startsWith("incomplete")) return reason;
  const { value, unit, window, aggregator } = measurement;
  const time = CURRENT[window.cumulative] ?? `in ${period(window.length_s)}`;
  if (measurement.counted_as_zero)
    return `No data ${time}, which this monitor counts as 0${describeComparison(measurement, 0, state)}`;
  if (value === null) return reason.replace(/^no/, "No");
  const measured = `${quantity(value, unit)}${AGGREGATORS[aggregator] ?? ` (${aggregator})`} ${time}`;
  const subject = window.shift_s ? `A change of ${measured} against ${period(window.shift_s)} before` : measured;
  return subject + describeComparison(measurement, value, state);
}
