// @ts-check
// The layout, variables and panel types that all dashboards share.
import {
  ReduceDataOptionsBuilder, SortOrder, TooltipDisplayMode, VizLegendOptionsBuilder, VizTooltipOptionsBuilder,
} from "@grafana/grafana-foundation-sdk/common";
import {
  DashboardBuilder, DashboardCursorSync, DashboardLinkBuilder, DashboardLinkType, DatasourceVariableBuilder,
  QueryVariableBuilder, RowBuilder, ThresholdsConfigBuilder, ThresholdsMode, VariableRefresh,
} from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as StatBuilder } from "@grafana/grafana-foundation-sdk/stat";
import { PanelBuilder as TimeSeriesBuilder } from "@grafana/grafana-foundation-sdk/timeseries";

/** @typedef {StatBuilder | TimeSeriesBuilder} Panel */
/** @typedef {{value: number | null, color: string}[]} Colors The color from each value upwards; null is the lowest. */

const TAG = "bitvelocity";
const DATASOURCE = { type: "prometheus", uid: "${datasource}" };
const GRID_COLUMNS = 24;

/** Label matchers for the selected cluster, and for its selected nodes. */
export const JOB = 'job="$job"';
export const NODES = `${JOB}, instance=~"$instance"`;

/** @type {Colors} */
const NEUTRAL = [{ value: null, color: "text" }];
/** @type {Colors} */
export const RED_FROM_ONE = [{ value: null, color: "green" }, { value: 1, color: "red" }];

/**
 * The rate per second of a counter, summed over all labels except `by`.
 * @param {string} counter @param {string} matchers
 */
export function rate(counter, matchers, by = "") {
  return `sum${by && ` by (${by})`} (rate(${counter}{${matchers}}[$__rate_interval]))`;
}

/**
 * The increase of a counter within the dashboard's time range.
 * @param {string} counter @param {string} matchers
 */
export function total(counter, matchers) {
  return `round(sum(increase(${counter}{${matchers}}[$__range])))`;
}

/** @param {number} rank @param {string} histogram */
export function quantile(rank, histogram, by = "") {
  return `histogram_quantile(${rank}, ${rate(`${histogram}_bucket`, NODES, by ? `${by}, le` : "le")})`;
}

/**
 * A graph over time. The keys of `queries` are legends, in which `{{label}}` stands for a label's value.
 * @param {string} title @param {string} unit @param {Record<string, string>} queries
 */
export function graph(title, unit, queries, { exemplars = false } = {}) {
  const panel = new TimeSeriesBuilder().title(title).unit(unit).span(GRID_COLUMNS / 2).height(8).axisSoftMin(0)
    .legend(new VizLegendOptionsBuilder().showLegend(true))
    .tooltip(new VizTooltipOptionsBuilder().mode(TooltipDisplayMode.Multi).sort(SortOrder.Descending));
  Object.entries(queries).forEach(([legend, expression], index) => {
    const refId = String.fromCharCode("A".charCodeAt(0) + index);
    panel.withTarget(new DataqueryBuilder().refId(refId).expr(expression).legendFormat(legend).exemplar(exemplars));
  });
  return panel;
}

/** @param {string} title @param {string} histogram */
export function latency(title, histogram) {
  const queries = { p50: quantile(0.5, histogram), p95: quantile(0.95, histogram), p99: quantile(0.99, histogram) };
  return graph(title, "s", queries, { exemplars: true });
}

/**
 * The current value of each series. Four of these fill a line, unless `wide` is set.
 * @param {string} title @param {string} unit @param {string} expression
 */
export function stat(title, unit, expression, { colors = NEUTRAL, legend = title, wide = false } = {}) {
  return new StatBuilder().title(title).unit(unit).span(wide ? GRID_COLUMNS : GRID_COLUMNS / 4).height(4)
    .reduceOptions(new ReduceDataOptionsBuilder().calcs(["lastNotNull"]))
    .thresholds(new ThresholdsConfigBuilder().mode(ThresholdsMode.Absolute).steps(colors))
    .withTarget(new DataqueryBuilder().refId("A").expr(expression).legendFormat(legend).instant());
}

/** @param {string} name @param {string} label @param {string} series */
function labelVariable(name, label, series) {
  return new QueryVariableBuilder(name).label(label).datasource(DATASOURCE).query(`label_values(${series}, ${name})`)
    .refresh(VariableRefresh.OnTimeRangeChanged);
}

/**
 * `rows` maps each heading to its panels. `selectsNodes` adds the variable that NODES needs.
 * @param {string} title @param {Record<string, Panel[]>} rows
 */
export function dashboard(title, rows, { selectsNodes = false, from = "now-1h" } = {}) {
  const builder = new DashboardBuilder(`BitVelocity / ${title}`).tags([TAG]).time({ from, to: "now" }).refresh("1m")
    .tooltip(DashboardCursorSync.Crosshair)
    .link(new DashboardLinkBuilder("BitVelocity").type(DashboardLinkType.Dashboards).tags([TAG]).includeVars(true).keepTime(true))
    .withVariable(new DatasourceVariableBuilder("datasource").label("Data source").type("prometheus"))
    .withVariable(labelVariable("job", "Job", "bv_build_info"));
  if (selectsNodes) {
    builder.withVariable(labelVariable("instance", "Node", `bv_build_info{${JOB}}`).multi(true).includeAll(true).allValue(".+")
      .current({ text: "All", value: "$__all" }));
  }
  let id = 0;
  for (const [heading, panels] of Object.entries(rows)) {
    builder.withRow(new RowBuilder(heading).id(++id));
    for (const panel of panels) builder.withPanel(panel.id(++id).datasource(DATASOURCE));
  }
  return builder;
}
