// @ts-check
// These panels show whichever objectives deploy/slo-rules.yml records.
import { JOB, dashboard, graph, stat } from "./panels.mjs";

const budgetColors = [{ value: null, color: "red" }, { value: 0, color: "orange" }, { value: 0.25, color: "green" }];
const perObjective = { legend: "{{slo}}", wide: true };

/** @param {string} title @param {string} unit @param {string} series */
const history = (title, unit, series) => graph(title, unit, { "{{slo}}": `${series}{${JOB}}` });

export default dashboard("SLOs", {
  "Over the window of the objectives": [
    stat("Remaining error budget", "percentunit", `bv_slo:budget_remaining:ratio{${JOB}}`, { ...perObjective, colors: budgetColors }),
    stat("Good events", "percentunit", `1 - bv_slo:error_ratio:rate_window{${JOB}}`, perObjective).decimals(3),
    stat("Target", "percentunit", `bv_slo:target:ratio{${JOB}}`, perObjective).decimals(3),
  ],
  "History": [
    history("Error budget", "percentunit", "bv_slo:budget_remaining:ratio"),
    history("Bad events over 5 minutes", "percentunit", "bv_slo:error_ratio:rate5m"),
  ],
  "Burn rates: at 1, the budget lasts exactly as long as the window": [
    history("Burn rate over 5 minutes", "none", "bv_slo:burn_rate:rate5m"),
    history("Burn rate over 1 hour", "none", "bv_slo:burn_rate:rate1h"),
    history("Burn rate over 6 hours", "none", "bv_slo:burn_rate:rate6h"),
    history("Burn rate over 3 days", "none", "bv_slo:burn_rate:rate3d"),
  ],
}, { from: "now-7d" });
