// The values that a monitor compares with its thresholds, over time.
import type { JSX } from "preact";
import { LOCAL, withQuery } from "../data/api.ts";
import { plural } from "../data/format.ts";
import { useLive } from "../data/live.ts";
import { type Range, windowQuery } from "../data/range.ts";
import { labelOf } from "../data/series.ts";
import type { Evidence, Measurement } from "../data/types.ts";
import { amount, quantity } from "../data/units.ts";
import { LinkTraces } from "../trace/links.tsx";
import { Chart } from "../ui/chart.tsx";
import { chooseColours } from "../ui/groups.tsx";
import { Loaded } from "../ui/parts.tsx";
import type { Mark } from "../ui/plot.ts";
import { describeThreshold } from "./sentence.ts";

interface Values {
  seconds: number[];
  lines: { group: string[]; values: (number | null)[] }[];
  line_count: number;
  scale: (Pick<Measurement, "comparator" | "critical" | "warning" | "unit"> & { window_s: number }) | null;
}

export function History({ id, evidence, range }: { id: number; evidence: Evidence; range: Range }): JSX.Element {
  const path = withQuery(`${LOCAL}/monitors/${id}/history`, windowQuery(range));
  const live = useLive<Values>(path, () => path, 10_000);
  return (
    <Loaded live={live}>
      {({ seconds, lines, line_count, scale }) => {
        if (!scale) return null;
        const { critical, warning, unit } = scale;
        const marks: Mark[] = [{ value: critical, label: `alert ${describeThreshold(scale, critical)}` }];
        if (warning !== null)
          marks.push({ value: warning, label: `warning ${describeThreshold(scale, warning)}`, colour: "--warn-fill" });
        const colours = chooseColours(
          lines.map((line) => (evidence.service && lines.length === 1 ? [`service:${evidence.service}`] : line.group)),
        );
        return (
          <>
            <LinkTraces filter={evidence} lookBackS={scale.window_s}>
              <Chart
                label="Evaluated values and thresholds"
                seconds={seconds}
                lines={lines.map((line, at) => ({
                  label: labelOf(line.group) || "value",
                  values: line.values,
                  colour: colours[at] ?? "--accent",
                  kind: "line",
                  show: (value) => quantity(value, unit),
                }))}
                show={(value) => amount(value, unit)}
                marks={marks}
                height={220}
                atMoments
              />
            </LinkTraces>
            {line_count > lines.length && (
              <p class="muted">
                {lines.length} of {plural(line_count, "group")} are shown, firing ones first.
              </p>
            )}
          </>
        );
      }}
    </Loaded>
  );
}
