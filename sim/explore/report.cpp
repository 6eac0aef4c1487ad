#include "sim/explore/report.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "base/text/html.hpp"
#include "base/text/split.hpp"
#include "sim/hunt/shrink.hpp"
#include "sim/trace/visible_text.hpp"

namespace bv::sim::explorer {
namespace {

constexpr char report_markup[] = R"(<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Explorer report</title>
<style>
:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif }
body { max-width: 46rem; margin: 2rem auto; padding: 0 1rem }
pre { white-space: pre-wrap; overflow-wrap: anywhere; padding: .5rem; background: #8882 }
th { text-align: left; font-weight: normal; padding-right: 2rem }
td { text-align: right }
svg { width: 100%; font-size: 13px; fill: currentColor }
path, polyline { fill: none; stroke: #888 }
polyline { stroke: #2b7bd6; stroke-width: 2 }
</style>
<h1>Explorer report</h1>
<p>Strategy {}, seed {}: {} runs in {} CPU seconds{}. Earlier searches made {} runs.</p>
{}<h2>Findings</h2>
{}{}{}</html>
)";

/// The plot area is 600 by 200, with its origin at (70, 210).
constexpr char chart_markup[] = R"(<h3>{}</h3>
<svg viewBox="0 0 690 240" role="img" aria-label="{} over CPU time">
<path d="M70 10V210H670"/><polyline points="{}"/>
<g text-anchor="end"><text x="62" y="16">{}</text><text x="62" y="214">0</text>
<text x="670" y="230">{} CPU seconds</text></g>
</svg>
)";

std::string rounded_text(double number) { return std::to_string(std::llround(number)); }

html coverage_chart(const char* title, const search_summary& summary, std::size_t coverage_sample::*count) {
  const auto& last = summary.samples.back();  // both coordinates only grow
  std::string points;
  for (const auto& sample : summary.samples) {
    const double x = sample.cpu_seconds / std::max(last.cpu_seconds, 0.001);
    const double y = static_cast<double>(sample.*count) / std::max(static_cast<double>(last.*count), 1.0);
    points.append(rounded_text(70 + 600 * x)).append(",").append(rounded_text(210 - 200 * y)).append(" ");
  }
  return html::of(chart_markup, {title, title, points, std::to_string(last.*count), rounded_text(last.cpu_seconds)});
}

html findings_section(const search_summary& summary, const replay_command_of& replay) {
  if (summary.findings.empty()) return html::of("<p>No invariant was violated.</p>\n");
  html section;
  for (const auto& found : summary.findings) {
    const auto file = std::filesystem::path(found.file).filename().string();
    section += html::of(
        "<h3>{}{}</h3>\n<pre>{}</pre>\n<p>Failing runs: {}, the first after {} CPU seconds. "
        "<a href=\"{}\">{}</a> has {} of {} steps and faults.{}</p>\n<pre>{}</pre>\n",
        {found.invariant, found.known ? " (found before)" : "", visible_text(found.what), std::to_string(found.count),
         rounded_text(found.cpu_seconds), file, file, std::to_string(size_of(found.failing)),
         std::to_string(found.size), found.reproduced ? "" : " No replay has confirmed it.", replay(found)});
  }
  return section;
}

html untested_section(const search_summary& summary) {
  html section;
  const auto& parts = summary.untested;
  for (auto part = parts.begin(); part != parts.end();) {
    html items;
    const auto kind = part->of;
    for (; part != parts.end() && part->of == kind; ++part)
      items += html::of("<li>{}</li>\n", {visible_line(describe(*part))});
    section += html::of("<h2>{}</h2>\n<ul>\n{}</ul>\n", {untested_heading(kind), items});
  }
  return section;
}

html coverage_section(const search_summary& summary) {
  if (summary.probe_runs.empty() || summary.samples.empty()) return {};
  html unreached, reached;
  for (const auto& [name, runs] : summary.probe_runs) {
    if (runs == 0)
      unreached += html::of("<li>{}</li>\n", {visible_line(name)});
    else
      reached += html::of("<tr><th>{}</th><td>{}</td></tr>\n", {visible_line(name), std::to_string(runs)});
  }
  return html::of(
      "<h2>Coverage</h2>\n<p>Domains: {}. {} states are new. The corpus has {} plans.</p>\n{}{}"
      "<h2>Probes never reached</h2>\n<ul>\n{}</ul>\n<h2>Runs that reached each probe</h2>\n<table>\n{}</table>\n",
      {bv::join(summary.domains, ", "), std::to_string(summary.new_states), std::to_string(summary.corpus_size),
       coverage_chart("Abstract states", summary, &coverage_sample::states),
       coverage_chart("Probes reached", summary, &coverage_sample::probes),
       unreached.markup().empty() ? html::of("<li>None</li>\n") : unreached, reached});
}

}  // namespace

std::string render_report(const search_summary& summary, const replay_command_of& replay) {
  html warnings;
  for (const auto& warning : summary.warnings) warnings += html::of("<p>Warning: {}</p>\n", {warning});
  return html::of(report_markup,
                  {strategy_name(summary.method), std::to_string(summary.seed), std::to_string(summary.runs),
                   rounded_text(summary.cpu_seconds), summary.interrupted ? ", then interrupted" : "",
                   std::to_string(summary.earlier_runs), warnings, findings_section(summary, replay),
                   untested_section(summary), coverage_section(summary)})
      .markup();
}

}  // namespace bv::sim::explorer
