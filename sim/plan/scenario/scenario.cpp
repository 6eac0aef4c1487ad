#include "sim/plan/scenario/scenario.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include "sim/plan/scenario/read_plan.hpp"

namespace bv::sim {
namespace {

std::optional<std::uint64_t> parse_seed(std::string_view text) {
  std::uint64_t seed = 0;
  const char* end = text.data() + text.size();
  const auto [stopped, fault] = std::from_chars(text.data(), end, seed);
  if (fault != std::errc{} || stopped != end) return std::nullopt;
  return seed;
}

}  // namespace

tl::unexpected<error> invalid_scenario(const std::vector<problem>& problems, const std::string& file) {
  std::string lines;
  for (const auto& each : problems)
    lines += (lines.empty() ? "" : "\n") + file + ":" + std::to_string(each.where.line) + ":" +
             std::to_string(each.where.column) + ": " + each.what;
  return failure(error_kind::invalid, "scenario_invalid", std::move(lines), file);
}

result<seed_range> parse_seeds(std::string_view text) {
  const auto dots = text.find("..");
  const auto first = parse_seed(text.substr(0, dots));
  const auto last = dots == std::string_view::npos ? first : parse_seed(text.substr(dots + 2));
  if (first && last && *first <= *last) return seed_range{*first, *last};
  return failure(error_kind::invalid, "bad_seeds",
                 "\"" + std::string(text) + "\" is not a seed such as \"7\" or a range such as \"1..100\"");
}

std::string to_text(const seed_range& seeds) {
  const auto first = std::to_string(seeds.first);
  return seeds.first == seeds.last ? first : first + ".." + std::to_string(seeds.last);
}

result<std::optional<std::vector<std::string>>> apps_of_scenario(std::string_view text, const std::string& file) {
  const auto source = parse_document(text, file);
  if (!source.problems.empty()) return invalid_scenario(source.problems, file);
  const auto* const key = std::get<table>(source.root.is).find("apps");
  if (!key) return std::nullopt;
  const auto* const list = std::get_if<std::vector<value>>(&key->what.is);
  if (!list ||
      !std::ranges::all_of(*list, [](const value& item) { return std::holds_alternative<std::string>(item.is); }))
    return invalid_scenario({{key->where, "apps must be a list of names; [] means none"}}, file);
  std::vector<std::string> apps;
  for (const auto& item : *list) apps.push_back(std::get<std::string>(item.is));
  return apps;
}

result<scenario> read_scenario(std::string_view text, const std::string& file, const domain_list& hosted) {
  auto source = parse_document(text, file);
  if (!source.problems.empty()) return invalid_scenario(source.problems, file);
  auto read = read_plan(std::get<table>(source.root.is), seed_range{}.first, hosted);
  if (!read.problems.empty()) return invalid_scenario(read.problems, file);
  read.head.hosted = hosted;
  read.head.file = file;
  read.head.source = std::move(source);
  return std::move(read.head);
}

}  // namespace bv::sim
