// Charts on uPlot. What was not measured is a shaded gap; every chart has its numbers as a table too.
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useContext, useEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import { count, exact, moment, period } from "../data/format.ts";
import { painted } from "../data/settings.ts";
import { TracesAt } from "../trace/links.tsx";
import { Fold } from "./parts.tsx";
import { type ChartProps, type Line, options } from "./plot.ts";
import { Scroll } from "./scroll.tsx";

// Services send their data every ten seconds or sooner.
const DELIVERY_MS = 15_000;
const NAMED_MARKERS = 3;

const stepOf = ({ seconds }: ChartProps): number => (seconds[1] ?? 0) - (seconds[0] ?? 0);
const hasValue = ({ lines }: ChartProps, index: number): boolean =>
  lines.some((line) => (line.values[index] ?? null) !== null);

/** The number of intervals whose data is complete. */
function countComplete(props: ChartProps): number {
  if (props.until === undefined) return props.seconds.length;
  const end = Math.min(props.until, Date.now() - DELIVERY_MS) / 1000;
  return props.seconds.filter((second) => second + stepOf(props) <= end).length;
}

/** The second at which an interval's data begins. */
const startOf = ({ seconds, since }: ChartProps, index: number): number =>
  Math.max(seconds[index] ?? 0, Math.floor((since ?? 0) / 1000));
const isIncomplete = (props: ChartProps & { complete: number }, index: number): boolean =>
  index >= props.complete || startOf(props, index) > (props.seconds[index] ?? 0);

function formatExactly(line: Line, props: ChartProps): (value: number) => string {
  const show = line.showExactly ?? line.show ?? props.show;
  return show === count ? exact : show;
}

/** An incomplete interval would look like a rise or a fall. It is only drawn where no value stands right beside it. */
export function Chart(props: ChartProps): JSX.Element {
  const tracesAt = useContext(TracesAt);
  const complete = countComplete(props);
  const first = props.seconds.findIndex((_, index) => index >= complete && hasValue(props, index - 1));
  const drawn = first < 0 ? props.seconds.length : first;
  if (!props.seconds.some((_, index) => hasValue(props, index)))
    return <div class="chart-empty">No data in this time range.</div>;
  const hidesFirst = isIncomplete({ ...props, complete: 1 }, 0) && drawn > 1 && hasValue(props, 1);
  const lines = props.lines.map((line) => ({
    ...line,
    values: line.values.slice(0, drawn).map((value, index) => (index === 0 && hidesFirst ? null : value)),
  }));
  const totals = props.lines.map((line) => {
    const sum = (line.told ?? line.values).reduce((total: number, value) => total + (value ?? 0), 0);
    return line.addsUp && formatExactly(line, props)(sum);
  });
  const markers = (props.markers ?? []).filter(
    ({ at }) => at / 1000 >= (props.seconds[0] ?? 0) && at / 1000 <= (props.seconds.at(-1) ?? 0) + stepOf(props),
  );
  const length = props.atMoments ? 0 : stepOf(props);
  const linkPoint = tracesAt && ((second: number) => tracesAt(Math.max(second, startOf(props, 0)), second + length));
  return (
    <figure class="chart" aria-label={props.label}>
      <Plot
        {...props}
        seconds={props.seconds.slice(0, drawn)}
        lines={lines}
        markers={markers}
        complete={complete}
        totals={totals}
        linkPoint={linkPoint}
      />
      {tracesAt && (
        <a
          class="chart-traces"
          href={tracesAt(startOf(props, 0), (props.seconds.at(-1) ?? 0) + length)}
          aria-label={`Traces of this time: ${props.label}`}
        >
          Traces of this time
        </a>
      )}
      <Fold class="numbers" summary="Numbers">
        <Numbers {...props} complete={complete} linkPoint={linkPoint} />
      </Fold>
    </figure>
  );
}

function Plot(props: ChartProps & { complete: number; totals: (string | false | undefined)[] }): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const latest = useRef(props);
  latest.current = props;
  const at = useSignal<number | null>(null);
  const shape = props.lines.map((line) => line.label + line.kind + line.colour).join("|");

  useEffect(() => {
    const element = box.current;
    if (!element) return undefined;
    const made = new uPlot(options(latest, element.clientWidth, at), data(latest.current), element);
    plot.current = made;
    const watch = new ResizeObserver(() => {
      if (element.clientWidth > 0) made.setSize({ width: element.clientWidth, height: latest.current.height ?? 180 });
    });
    watch.observe(element);
    return () => {
      watch.disconnect();
      made.destroy();
      plot.current = null;
    };
  }, [shape, painted.value]);

  useEffect(() => {
    plot.current?.setData(data(props));
  }, [props.seconds, props.lines]);

  // Values at moments, such as a monitor's, show the newest even if it is missing: an older one would pass for current.
  const index =
    at.value ?? props.seconds.findLastIndex((_, position) => props.until === undefined || hasValue(props, position));
  return (
    <>
      <figcaption>
        {props.lines.map((line, position) => (
          <span key={line.label} class="key">
            <i style={{ background: `var(${line.colour})` }} aria-hidden="true" />
            {line.label} <b>{shown((line.told ?? line.values)[index], line.show ?? props.show)}</b>
            {props.totals[position] && <span class="total">(total {props.totals[position]})</span>}
          </span>
        ))}
        {props.marks?.map((mark) => (
          <span key={mark.label} class="key">
            <i class="dash" style={{ borderColor: `var(${mark.colour ?? "--bad"})` }} aria-hidden="true" />
            {mark.label}
          </span>
        ))}
        {props.markers?.slice(-NAMED_MARKERS).map(({ at, label }) => (
          <span key={`${at} ${label}`} class="key marker">
            <i aria-hidden="true" />
            {label} at {moment(at)}
          </span>
        ))}
        <span class="when">
          {props.until !== undefined && stepOf(props) > 0 && `${period(stepOf(props))} from `}
          {moment(startOf(props, index) * 1000)}
          {isIncomplete(props, index) && " (incomplete)"}
        </span>
      </figcaption>
      <div ref={box} class={props.linkPoint ? "plot pick" : "plot"} aria-hidden="true" />
    </>
  );
}

const MOST_ROWS = 130;

function Numbers(props: ChartProps & { complete: number }): JSX.Element {
  const rows = props.seconds
    .map((second, index) => ({ second, index }))
    .reverse()
    .slice(0, MOST_ROWS);
  return (
    <Scroll label={`${props.label}: numbers`}>
      <table>
        <thead>
          <tr>
            <th scope="col">Time</th>
            {props.lines.map((line) => (
              <th key={line.label} scope="col" class="num">
                {line.label}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ second, index }) => (
            <tr key={second}>
              <td>
                {props.linkPoint ? (
                  <a href={props.linkPoint(second)} title="Traces of this time">
                    {moment(startOf(props, index) * 1000)}
                  </a>
                ) : (
                  moment(startOf(props, index) * 1000)
                )}
                {isIncomplete(props, index) && " (incomplete)"}
              </td>
              {props.lines.map((line) => (
                <td key={line.label} class="num">
                  {shown((line.told ?? line.values)[index], formatExactly(line, props))}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </Scroll>
  );
}

function shown(value: number | null | undefined, show: (value: number) => string): string {
  return value === null || value === undefined ? "–" : show(value);
}

function data(props: ChartProps): uPlot.AlignedData {
  return [props.seconds, ...props.lines.map((line) => line.values)] as uPlot.AlignedData;
}

/** Lay points out on an even grid: an interval without a point is null, not zero and not skipped. */
export function onGrid(
  from: number,
  to: number,
  interval: number,
  points: Iterable<[number, number | null]>,
): {
  seconds: number[];
  values: (number | null)[];
} {
  const first = Math.floor(from / interval) * interval;
  const seconds: number[] = [];
  for (let second = first; second <= to; second += interval) seconds.push(second);
  const values: (number | null)[] = seconds.map(() => null);
  for (const [second, value] of points) {
    const index = Math.floor((second - first) / interval);
    if (index >= 0 && index < values.length) values[index] = value;
  }
  return { seconds, values };
}
