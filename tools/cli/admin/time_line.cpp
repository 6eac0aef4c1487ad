#include "tools/cli/admin/time_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>

namespace bv::tools {
namespace {

namespace json = boost::json;

constexpr std::int64_t bar_width = 40;

std::int64_t figure(const json::value& of, std::string_view key) { return of.at(key).to_number<std::int64_t>(); }
double figure_ms(const json::value& of, std::string_view key) { return static_cast<double>(figure(of, key)) / 1000; }
std::string_view words(const json::value& of, std::string_view key) { return of.at(key).as_string(); }

std::string bar_of(const json::value& entry, std::int64_t span_us) {
  const auto column = [&](std::int64_t us) {
    return static_cast<std::size_t>(std::clamp<std::int64_t>(us * bar_width / span_us, 0, bar_width - 1));
  };
  const auto first = column(figure(entry, "at_us"));
  const auto last = std::max(first, column(figure(entry, "at_us") + figure(entry, "took_us")));
  return std::string(bar_width, ' ').replace(first, last - first + 1, last - first + 1, '#');
}

std::string draw_entry(const json::value& entry, std::int64_t span_us) {
  const auto shard = entry.at("shard").is_null() ? "" : std::to_string(figure(entry, "shard"));
  auto line =
      fmt::format("{:10.3f} {:9.3f} |{}| {:<11} {:>5}  {}", figure_ms(entry, "at_us"), figure_ms(entry, "took_us"),
                  bar_of(entry, span_us), words(entry, "kind"), shard, words(entry, "about"));
  if (const auto size = figure(entry, "size_bytes"); size > 0) line += fmt::format(" ({} bytes)", size);
  if (const auto shorter = figure(entry, "shorter"); shorter > 0) line += fmt::format(", and {} shorter", shorter);
  return line + "\n";
}

}  // namespace

std::string draw_time_line(const json::object& report) {
  if (report.at("kinds").as_array().empty()) return "nothing was recorded in that time\n";
  const auto& entries = report.at("entries").as_array();
  std::int64_t span_us = 1;
  for (const auto& entry : entries) span_us = std::max(span_us, figure(entry, "at_us") + figure(entry, "took_us"));
  auto text = fmt::format("{:>10} {:>9}  {:<{}}  {:<11} {:>5}\n", "at ms", "took ms",
                          "from " + std::string(report.at("from").as_string()), bar_width, "what", "shard");
  for (const auto& entry : entries) text += draw_entry(entry, span_us);
  if (const auto left_out = report.at("left_out").to_number<std::int64_t>(); left_out > 0)
    text += fmt::format("{} shorter ones are not listed\n", left_out);
  text += fmt::format("\n{:<11} {:>7} {:>11} {:>11} {:>11}\n", "", "kept", "total ms", "longest ms", "bytes");
  for (const auto& sum : report.at("kinds").as_array())
    text += fmt::format("{:<11} {:7} {:11.3f} {:11.3f} {:11}\n", words(sum, "kind"), figure(sum, "count"),
                        figure_ms(sum, "total_us"), figure_ms(sum, "longest_us"), figure(sum, "size_bytes"));
  return text;
}

}  // namespace bv::tools
