#include "sim/trace/render_json.hpp"

#include <fmt/format.h>

#include <iterator>
#include <map>

#include "base/text/escape.hpp"
#include "sim/trace/fault_bands.hpp"

namespace bv::sim {
namespace {

/// Another number when a reader of this one would misread it; new fields need none.
constexpr std::string_view document_format = "bv-run/1";

/// Neither an end tag nor a comment can come about in it.
void put_string(std::string& json, std::string_view text) {
  json += '"';
  append_json_escaped(json, text, /*short_forms=*/"", "<>&\x7f");
  json += '"';
}

std::string& put_name(std::string& json, std::string_view name) {
  return json.append(json.empty() ? "{\"" : ",\"").append(name).append("\":");
}

/// `"name":[…]` of one value for each of `values`, as `put` writes it.
template <class Values, class Put>
void put_list(std::string& json, std::string_view name, const Values& values, const Put& put) {
  put_name(json, name) += '[';
  bool first = true;
  for (const auto& value : values) {
    if (!first) json += ',';
    first = false;
    put(value);
  }
  json += ']';
}

void put_head(std::string& json, const run_report& report) {
  put_string(put_name(json, "format"), document_format);
  put_string(put_name(json, "scenario"), report.scenario);
  put_string(put_name(json, "seed"), std::to_string(report.seed));  // JavaScript's numbers have 53 bits
  put_string(put_name(json, "hash"), report.hash);
  put_string(put_name(json, "replay"), report.replay);
  put_string(put_name(json, "shrunk"), report.shrunk);
  put_list(json, "violations", report.violations, [&](const std::string& one) { put_string(json, one); });
  put_name(json, "droppedLines") += std::to_string(report.dropped_lines);
  put_name(json, "droppedChanges") += std::to_string(report.dropped_changes);
}

/// As columns: half as large as one object a line, and read several times as quickly.
void put_lines(std::string& json, const run_report& report) {
  std::map<std::string_view, std::size_t> place_numbers;
  for (const auto& line : report.lines) place_numbers.emplace(line.where, 0);
  std::size_t next = 0;
  for (auto& [name, number] : place_numbers) number = next++;

  const auto put_number = [&](auto number) { fmt::format_to(std::back_inserter(json), "{}", number); };
  std::vector<trace_kind> kinds;
  for (auto kind = 0; kind <= static_cast<int>(trace_kind::check); ++kind)
    kinds.push_back(static_cast<trace_kind>(kind));
  put_list(json, "kinds", kinds, [&](trace_kind kind) { put_string(json, to_string(kind)); });
  put_list(json, "places", place_numbers, [&](const auto& place) { put_string(json, place.first); });
  put_list(json, "time", report.lines, [&](const trace_line& line) {
    put_number(std::chrono::floor<std::chrono::microseconds>(line.at - report.beginning).count());
  });
  put_list(json, "kind", report.lines, [&](const trace_line& line) { put_number(static_cast<int>(line.kind)); });
  put_list(json, "place", report.lines, [&](const trace_line& line) { put_number(place_numbers.at(line.where)); });
  put_list(json, "what", report.lines, [&](const trace_line& line) { put_string(json, line.what); });
  put_list(json, "bands", fault_bands(report.lines),
           [&](const fault_band& band) { fmt::format_to(std::back_inserter(json), "[{},{}]", band.first, band.last); });
}

/// Events and states stay texts: a reader parses the few that are looked at.
void put_world(std::string& json, const run_report& report) {
  put_list(json, "leads", report.leads, [&](const lead_change& one) {
    put_string(json += fmt::format("[{},", one.line), one.node);
    json += fmt::format(",[{}]]", fmt::join(one.shards, ","));
  });
  put_list(json, "changes", report.changes, [&](const entity_change& one) {
    put_string(json += fmt::format("[{},", one.line), one.entity);
    put_string(json += fmt::format(",{},", one.version), one.events);
    put_string(json += ',', one.state);
    json += ']';
  });
}

}  // namespace

std::string render_json(const run_report& report) {
  std::string json;
  put_head(json, report);
  put_lines(json, report);
  put_world(json, report);
  return json + "}";
}

}  // namespace bv::sim
