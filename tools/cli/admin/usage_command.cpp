#include "tools/cli/admin/usage_command.hpp"

#include <fmt/core.h>
#include <boost/json.hpp>
#include <cstdlib>

#include "protocols/command_line/exit_codes.hpp"
#include "tools/cli/admin/answers.hpp"
#include "tools/cli/admin/progress_line.hpp"

namespace bv::tools {
namespace {

using usage_rows = std::vector<std::vector<std::string>>;

std::uint64_t usage_number(const boost::json::value& entry, const char* key) {
  return entry.at(key).to_number<std::uint64_t>();
}

std::string usage_size(const boost::json::value& entry, const char* key = "bytes") {
  return size_text(usage_number(entry, key));
}

std::string usage_growth(const boost::json::value& entry) {
  const auto* const growth = entry.as_object().if_contains("growthBytesPerDay");
  if (!growth) return "-";
  const auto size_bytes = growth->to_number<std::int64_t>();
  return (size_bytes > 0   ? "+"
          : size_bytes < 0 ? "-"
                           : "") +
         size_text(static_cast<std::uint64_t>(std::abs(size_bytes)));
}

/// In the largest unit that gives a whole number, or at least ten.
std::string usage_period(std::uint64_t seconds) {
  for (const auto& [unit, length] : {std::pair{'d', 86'400U}, {'h', 3600U}, {'m', 60U}})
    if (seconds >= length && (seconds % length == 0 || seconds / length >= 10))
      return fmt::format("{}{}", seconds / length, unit);
  return fmt::format("{}s", seconds);
}

std::string usage_retention(const boost::json::value& type) {
  std::string text;
  for (const auto& rule : type.at("retention").as_array()) {
    if (!text.empty()) text += "; ";
    if (const auto* const name = rule.as_object().if_contains("name")) text += std::string(name->as_string()) + " ";
    text += usage_period(usage_number(rule, "keepSeconds"));
    if (rule.as_object().contains("bytesPerShardMax"))
      text += ", at most " + usage_size(rule, "bytesPerShardMax") + " per shard";
  }
  return text.empty() ? "forever" : text;
}

void print_disk_usage(const boost::json::object& report) {
  const auto& disk = report.at("disk");
  fmt::print("disk: {} of {} free", usage_size(disk, "freeBytes"), usage_size(disk, "sizeBytes"));
  if (disk.as_object().contains("daysUntilFull"))
    fmt::print("; days until it is full, at {} per day: {}", usage_growth(disk), usage_number(disk, "daysUntilFull"));
  else if (disk.as_object().contains("growthBytesPerDay"))
    fmt::print("; its use is not growing");
  const auto &log = report.at("log"), &derived = report.at("derived"), &other = report.at("other");
  fmt::print("\ndata format: {}\n\n", report.at("dataFormat").to_number<unsigned>());
  print_table({{"DIRECTORY", "ON DISK", "PER DAY"},
               {"log/", usage_size(log), usage_growth(log)},
               {"  batches", usage_size(log, "batchBytes")},
               {"  cursors", usage_size(log, "cursorBytes")},
               {"  not yet reclaimed", usage_size(log, "unreclaimedBytes")},
               {"  write-ahead log and metadata", usage_size(log, "otherBytes")},
               {"derived/", usage_size(derived), usage_growth(derived)},
               {"  read models", usage_size(derived, "readModelBytes")},
               {"  entity index and snapshots", usage_size(derived, "entityBytes")},
               {"  write-ahead log and dropped tables", usage_size(derived, "otherBytes")},
               {"other files", usage_size(other), usage_growth(other)}});
}

void print_type_usage(const boost::json::object& report) {
  usage_rows rows{{"TYPE", "UNCOMPRESSED", "PER DAY", "RETENTION"}};
  for (const auto& type : report.at("types").as_array())
    rows.push_back(
        {std::string(type.at("name").as_string()), usage_size(type), usage_growth(type), usage_retention(type)});
  rows.push_back({"(no type)", usage_size(report.at("sample"), "untypedBytes")});
  print_table(rows);
}

void print_usage(const boost::json::object& report) {
  print_disk_usage(report);
  fmt::print("\n");
  print_type_usage(report);
  usage_rows rows{{"READ MODEL", "SIZE", "PER DAY"}};
  for (const auto& model : report.at("readModels").as_array())
    if (usage_number(model, "bytes") > 0)
      rows.push_back({std::string(model.at("name").as_string()), usage_size(model), usage_growth(model)});
  fmt::print("\n");
  print_table(rows);
  fmt::print("\n");
  if (const auto& sample = report.at("sample"); sample.at("isEstimate").as_bool())
    fmt::print("The sizes of the types are estimated from {} batches.\n", usage_number(sample, "reads"));
  if (const auto* const period = report.if_contains("growthPeriodSeconds"))
    fmt::print("Growth is the average of the last {}.\n", usage_period(period->to_number<std::uint64_t>()));
  else
    fmt::print("Growth is not known yet: it needs a measurement that is at least a minute old.\n");
}

}  // namespace

int run_usage_command(const question_options& options) {
  const auto report = data_dir_of(options.node).and_then([](const std::string& data_dir) {
    return ask_node(
        data_dir, "usage", {}, [](const auto&) {}, std::chrono::seconds{60});
  });
  if (!report) return give_up("usage", report.error());
  options.json ? print_json(*report) : print_usage(*report);
  const auto failed_reads = usage_number(report->at("sample"), "failedReads");
  if (failed_reads == 0) return exit_done;
  return give_up("usage",
                 {error_kind::internal, "journal_corrupt",
                  fmt::format("{} batches could not be read and are not counted; run `bv admin check`", failed_reads)});
}

}  // namespace bv::tools
