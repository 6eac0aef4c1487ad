// Lines over time. The drawing is stretched to its box and the words are HTML, so that they keep their size on any screen.
import type { JSX } from "preact";
import { t } from "../shared/words";
import { Table } from "./states";
import "./chart.css";

export interface Series {
  name: string;
  /** One for each label, none below 0; fewer if the rest is still to come. */
  values: readonly number[];
}

interface ChartProps {
  title: string;
  /** What the labels are: "Hour". */
  across: string;
  labels: readonly string[];
  /** The first is what it is about; up to two more are there to compare with. */
  series: readonly Series[];
  format: (value: number) => string;
}

const labelsShown = 5;

/** The next round number, whose half is a whole one too. */
function topOf(highest: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(highest, 1)));
  return [1, 2, 4, 6, 8, 10].map((step) => step * power).find((top) => top >= Math.max(highest, 2))!;
}

export function Chart({ title, across, labels, series, format }: ChartProps): JSX.Element {
  const top = topOf(Math.max(0, ...series.flatMap((one) => one.values))), last = Math.max(labels.length - 1, 1);
  const points = (values: readonly number[]): string[] => values.map((value, at) => `${(100 * at) / last},${100 - (100 * value) / top}`);
  const shown = new Set(Array.from({ length: labelsShown }, (_, step) => Math.round((step * (labels.length - 1)) / (labelsShown - 1))));
  const main = points(series[0]?.values ?? []);
  return (
    <figure class="chart stack" aria-label={title}>
      <div class="row small muted" aria-hidden="true">{series.map((one, at) => <span key={one.name} class={`key series-${at}`}>{one.name}</span>)}</div>
      <div class="plot" aria-hidden="true">
        <div class="heights">{[top, top / 2, 0].map((value) => <span key={value}>{format(value)}</span>)}</div>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none">
          <path class="rules" d="M0 0H100M0 50H100M0 100H100" />
          {main.length > 1 && <path class="area" d={`M0,100L${main.join(" ")}V100z`} />}
          {series.map((one, at) => <polyline key={one.name} class={`series-${at}`} points={points(one.values).join(" ")} />).reverse()}
          {main.length > 0 && <path class="newest series-0" d={`M${main.at(-1)}h0`} />}
        </svg>
        <div class="labels">{[...shown].map((at) => <span key={at}>{labels[at]}</span>)}</div>
      </div>
      <details class="small">
        <summary>{t("As a table")}</summary>
        <Table label={title}>
          <thead><tr><th>{across}</th>{series.map((one) => <th key={one.name} class="number">{one.name}</th>)}</tr></thead>
          <tbody>
            {labels.map((label, at) => (
              <tr key={at}>
                <th scope="row">{label}</th>
                {series.map(({ name, values }) => <td key={name} class="number">{at < values.length ? format(values[at]!) : "–"}</td>)}
              </tr>
            ))}
          </tbody>
        </Table>
      </details>
    </figure>
  );
}
