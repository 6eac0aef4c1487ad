#include "tools/server/node/telemetry/flight_report.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>

namespace bv::tools {
namespace {

namespace json = boost::json;

std::int64_t whole_us(duration time) { return time / std::chrono::microseconds{1}; }
bool is_rare(const runtime::flight_entry& entry) { return entry.kind > runtime::flight_kind::fsync; }

json::array sums_by_kind(const std::vector<runtime::flight_entry>& entries) {
  struct sum {
    std::uint64_t count = 0, size_bytes = 0;
    duration total{}, longest{};
  };
  std::map<runtime::flight_kind, sum> sums;
  for (const auto& entry : entries) {
    auto& of = sums[entry.kind];
    ++of.count;
    of.size_bytes += entry.subject.size_bytes;
    of.total += entry.took;
    of.longest = std::max(of.longest, entry.took);
  }
  json::array told;
  for (const auto& [kind, of] : sums)
    told.push_back(json::object{{"kind", to_string(kind)},
                                {"count", of.count},
                                {"total_us", whole_us(of.total)},
                                {"longest_us", whole_us(of.longest)},
                                {"size_bytes", of.size_bytes}});
  return told;
}

}  // namespace

json::object flight_report(std::vector<runtime::flight_entry> entries, duration at_least) {
  const auto from = entries.empty() ? timestamp{} : entries.front().began;
  json::object report{{"from", to_rfc3339(from)}, {"kinds", sums_by_kind(entries)}};
  const auto count = entries.size();
  std::erase_if(entries, [&](const auto& entry) { return !is_rare(entry) && entry.took < at_least; });
  if (entries.size() > flight_entries_max) {
    std::ranges::stable_sort(entries, std::greater{},
                             [](const auto& one) { return std::pair(is_rare(one), one.took); });
    entries.erase(entries.begin() + flight_entries_max, entries.end());
    std::ranges::stable_sort(entries, {}, &runtime::flight_entry::began);
  }
  json::array listed;
  for (const auto& [kind, began, took, subject, shorter] : entries)
    listed.push_back(json::object{{"kind", to_string(kind)},
                                  {"at_us", whole_us(began - from)},
                                  {"took_us", whole_us(took)},
                                  {"shard", subject.shard ? json::value(subject.shard->value) : json::value()},
                                  {"about", subject.about},
                                  {"size_bytes", subject.size_bytes},
                                  {"shorter", shorter}});
  report["entries"] = std::move(listed);
  report["left_out"] = count - entries.size();
  return report;
}

}  // namespace bv::tools
