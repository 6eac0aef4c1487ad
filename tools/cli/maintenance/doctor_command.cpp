#include "tools/cli/maintenance/doctor_command.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

std::string node_names_in(const json::object& entry) {
  std::string names;
  for (const auto& name : entry.at("nodes").as_array()) (names += names.empty() ? "" : ", ") += name.as_string();
  return names;
}

void print_doctor_section(const char* title, const json::value& entries) {
  if (entries.as_array().empty()) return;
  std::printf("%s\n", title);
  for (const auto& value : entries.as_array()) {
    const auto& entry = value.as_object();
    const auto nodes = node_names_in(entry);
    std::printf("  %s%s%s: %s\n", entry.at(entry.contains("code") ? "code" : "check").as_string().c_str(),
                nodes.empty() ? "" : " on ", nodes.c_str(), entry.at("message").as_string().c_str());
    if (const auto* remedy = entry.if_contains("remedy")) std::printf("    remedy: %s\n", remedy->as_string().c_str());
  }
}

}  // namespace

int run_doctor_command(const doctor_options& options) {
  const auto data_dir = data_dir_of(options.node);
  if (!data_dir) return give_up("doctor", data_dir.error());
  const json::object arguments{{"backup_hours", options.limits.backup_hours},
                               {"certificate_days", options.limits.certificate_days},
                               {"disk_days", options.limits.disk_days}};
  auto report = ask_node(
      *data_dir, "doctor", arguments, [](const json::object&) {}, std::chrono::minutes{1});
  if (!report) return give_up("doctor", report.error());
  json::array findings, ignored;
  for (const auto& finding : report->at("findings").as_array()) {
    const bool is_ignored = std::ranges::count(options.ignored_codes, std::string(finding.at("code").as_string())) > 0;
    (is_ignored ? ignored : findings).push_back(finding);
  }
  (*report)["findings"] = findings;
  (*report)["ignored"] = std::move(ignored);
  if (options.json) {
    print_json(*report);
  } else {
    print_doctor_section("Findings", report->at("findings"));
    print_doctor_section("Ignored", report->at("ignored"));
    print_doctor_section("Not checked", report->at("unchecked"));
    print_doctor_section("Passed", report->at("passed"));
    std::printf("findings: %zu; nodes examined: %s\n", findings.size(), node_names_in(*report).c_str());
  }
  return findings.empty() ? exit_done : exit_failed;
}

}  // namespace bv::tools
