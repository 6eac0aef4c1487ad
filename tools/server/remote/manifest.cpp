#include "tools/server/remote/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/text/text_file.hpp"
#include "tools/server/remote/remote_saga.hpp"
#include "tools/server/remote/remote_view.hpp"

namespace bv::remote {
namespace {

constexpr std::size_t manifest_size_bytes_max = std::size_t{4} << 20;
constexpr std::size_t definitions_per_list_max = 1000;
/// The name of a saga's domain identifies its position in the log, and must not change.
constexpr std::string_view saga_domain_prefix = "remote_";

sagas::schedule::declaration read_schedule(const json_value& declared, const std::string& file) {
  constexpr std::int64_t catch_up_limit = 100;
  declared.allow_only({"name", "rule", "zone", "saga", "input", "timeField", "overlap", "missed", "catchUpMax"});
  sagas::schedule::declaration schedule{.name = declared["name"].text(),
                                        .rule = declared["rule"].text(),
                                        .zone = declared["zone"].text_or(""),
                                        .saga = declared["saga"].text(),
                                        .input = declared["input"] ? declared["input"].json() : "",
                                        .time_field = declared["timeField"].text_or(""),
                                        .source = file};
  if (const auto policy = declared["overlap"])
    schedule.overlap = policy.take(sagas::schedule::parse_overlap_policy(policy.text()));
  if (const auto policy = declared["missed"])
    schedule.missed = policy.take(sagas::schedule::parse_missed_policy(policy.text()));
  if (const auto count = declared["catchUpMax"])
    schedule.catch_up_max = static_cast<std::uint16_t>(count.integer(1, catch_up_limit));
  return schedule;
}

/// `starts`: of the version that new runs use; null if all versions are dormant.
void link_saga(const json_value& name, const std::function<std::vector<sagas::reaction>()>& starts,
               std::vector<domain>& all) {
  const auto saga = name.text();
  bool linked = false;
  for (auto& hosted : all) {
    if (std::ranges::count(hosted.definitions, saga, &sagas::definition::name) == 0) continue;
    if (hosted.name != std::string(saga_domain_prefix) + saga || std::exchange(linked, true))
      name.reject("the domain " + hosted.name + " also has a saga of this name");
    else if (starts)
      hosted.reactions = starts();
  }
}

}  // namespace

result<std::shared_ptr<manifest>> manifest::read(const std::string& path) {
  BV_ASSIGN(const auto text, read_text_file(path, manifest_size_bytes_max));
  auto tape = schema::json_tape::parse(text);
  if (!tape) return failure(error_kind::invalid, "manifest_invalid", describe(tape.error()), path);
  return std::make_shared<manifest>(path, *std::move(tape));
}

result<void> manifest::check() const {
  if (fault_) return failure(error_kind::invalid, "manifest_invalid", *fault_, path_);
  return {};
}

std::vector<json_value> manifest::definitions(const std::string& list) {
  auto all = root()[list].elements();
  if (all.size() > definitions_per_list_max) {
    root()[list].reject("must have at most " + std::to_string(definitions_per_list_max) + " elements");
    return {};
  }
  for (auto& element : all)
    if (const auto name = element["name"].text(); element)
      element = {*element.node(), fault_, fmt::format("{}[{}]", list, name)};
  return all;
}

result<std::vector<domain>> manifest::declare(const handler_context& context, domain& shared) {
  root().allow_only({"digest", "sagas", "views", "schedules"});
  for (const auto& declared : definitions("views")) {
    auto made = make_remote_view(declared, context);
    shared.views.push_back(std::move(made.view));
    links_.emplace_back([link = std::move(made.link)](std::vector<domain>&) { link(); });
  }
  for (const auto& declared : definitions("schedules")) shared.schedules.push_back(read_schedule(declared, path_));

  std::map<std::string, std::vector<json_value>> versions;
  for (const auto& declared : definitions("sagas")) versions[declared["name"].text()].push_back(declared);
  std::vector<domain> domains;
  for (const auto& [name, declarations] : versions) {
    auto& own = domains.emplace_back(std::string(saga_domain_prefix) + name);
    remote_saga newest;
    for (const auto& declared : declarations) {
      auto made = make_remote_saga(declared, context);
      own.definitions.push_back(made.definition);
      if (!made.definition.dormant && made.definition.version >= newest.definition.version) newest = std::move(made);
    }
    own.replays_history = newest.replays_history;
    links_.emplace_back(std::bind_front(link_saga, declarations.front()["name"], newest.starts));
  }
  BV_TRY(check());
  return domains;
}

result<void> manifest::link(std::vector<domain>& all) {
  for (const auto& resolve : links_) resolve(all);
  return check();
}

}  // namespace bv::remote
