#include "sim/plan/scenario/scenario.hpp"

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
