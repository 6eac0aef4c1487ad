#include "sim/trace/render_html.hpp"

#include <fmt/format.h>

#include <map>

#include "base/assert.hpp"
#include "base/text/html.hpp"
#include "sim/trace/page/page_parts.hpp"
#include "sim/trace/render_json.hpp"
#include "sim/trace/time_text.hpp"
#include "sim/trace/visible_text.hpp"

namespace bv::sim {
namespace {

/// For text between tags and in attributes.
std::string escaped(std::string_view text) { return html(text).markup(); }

std::string violations_of(const run_report& report) {
  if (report.violations.empty()) return "<p>All invariants held.</p>";
  std::string list = "<h2>Broken invariants</h2>\n<ol class=\"violations\">\n";
  for (const auto& violation : report.violations) list += "<li>" + escaped(visible_text(violation)) + "</li>\n";
  return list + "</ol>";
}

std::string shrunk_of(const run_report& report) {
  if (report.shrunk.empty()) return {};
  return "<details open>\n<summary>A smaller scenario that fails as well</summary>\n<pre tabindex=\"0\">\n" +
         escaped(report.shrunk) + "</pre>\n</details>";
}

std::string dropped_of(const run_report& report) {
  if (report.dropped_lines == 0) return {};
  return fmt::format("<p>{} more lines were not kept.</p>", report.dropped_lines);
}

}  // namespace

std::string render_html(const run_report& report) {
  const auto length = report.lines.empty() ? duration{} : report.lines.back().at - report.beginning;
  const std::map<std::string_view, std::string> texts{
      {"title", escaped(fmt::format("{} · seed {} · {}", report.scenario, report.seed, report.verdict))},
      {"style", std::string(page_css)},
      {"scenario", escaped(visible_line(report.scenario))},
      {"verdict", escaped(report.verdict)},
      {"verdict_class", report.failed ? "failed" : "ok"},
      {"seed", std::to_string(report.seed)},
      {"length", offset_text(length)},
      {"hash", escaped(report.hash)},
      {"replay", escaped(report.replay)},
      {"violations", violations_of(report)},
      {"shrunk", shrunk_of(report)},
      {"dropped", dropped_of(report)},
      {"data", render_json(report)},
      {"script_axis", std::string(page_axis_js)},
      {"script_timeline", std::string(page_timeline_js)},
      {"script_page", std::string(page_js)}};
  // Once over the template: a name in braces within a text stays what it is.
  std::string page;
  auto rest = page_html;
  for (auto open = rest.find("{{"); open != std::string_view::npos; open = rest.find("{{")) {
    const auto close = rest.find("}}", open);
    const auto text = texts.find(rest.substr(open + 2, close - open - 2));
    BV_ASSERT(text != texts.end(), "the page asks for a text that there is not");
    page += rest.substr(0, open);
    page += text->second;
    rest.remove_prefix(close + 2);
  }
  page += rest;
  return page;
}

}  // namespace bv::sim
