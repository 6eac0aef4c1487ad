#include "tools/server/remote/catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/signature.hpp"
#include "protocols/edge/json_text.hpp"
#include "runtime/entities/remote_type.hpp"
#include "tools/server/remote/contract_file.hpp"
#include "tools/server/remote/json/json_value.hpp"

namespace bv::remote {
namespace {

template <class Map>
result<const typename Map::mapped_type*> find_named(const Map& all, std::string_view name, const char* code,
                                                    std::string_view missing) {
  if (const auto found = all.find(name); found != all.end()) return &found->second;
  std::vector<std::string_view> known;
  known.reserve(all.size());
  for (const auto& entry : all) known.push_back(entry.first);
  return failure(error_kind::invalid, code, fmt::format("{} '{}'{}", missing, name, suggestion(name, known)));
}

}  // namespace

result<std::shared_ptr<const declared_types>> declared_types::read(const std::vector<std::string>& files) {
  auto all = std::make_shared<declared_types>();
  all->files_.reserve(files.size());
  for (const auto& path : files) {
    BV_ASSIGN(auto parsed, read_type_file(path));
    const auto& file = all->files_.emplace_back(std::move(parsed));
    const auto taken = [&](const std::string& name) {
      return failure(error_kind::invalid, "schema_invalid",
                     "another file in [remote] contracts also declares " + name + "; rename one of them", path);
    };
    for (const auto& [name, plain] : file.structs)
      if (!all->structs.emplace(name, unveiled(all->pool_, *plain.type)).second) return taken(name);
    for (const auto& [name, query] : file.queries)
      if (!all->queries.emplace(name, &query).second) return taken(name);
  }
  return all;
}

result<const schema::struct_type*> declared_types::find_struct(std::string_view name) const {
  BV_ASSIGN(const auto* found, find_named(structs, name, "manifest_invalid", "[remote] contracts has no struct"));
  return *found;
}

result<const schema::query_contract*> declared_types::find_query(std::string_view name) const {
  BV_ASSIGN(const auto* found, find_named(queries, name, "manifest_invalid", "[remote] contracts has no query"));
  return *found;
}

visible_aggregate::visible_aggregate(const schema::aggregate_contract& contract, bool is_remote)
    : types({std::shared_ptr<void>(), &contract}), remote(is_remote) {}

void catalog::fill(const std::vector<domain>& all) {
  auto views = built_in_views();
  for (const auto& hosted : all) {
    views.insert(views.end(), hosted.views.begin(), hosted.views.end());
    for (const auto& saga : hosted.definitions) domains_of_sagas_.emplace(saga.name, hosted.name);
    for (const auto& type : hosted.aggregates) {
      // In the simulator, a remote aggregate is known only by its kept contract.
      const bool remote =
          dynamic_cast<const runtime::remote_type*>(type.get()) != nullptr ||
          std::ranges::any_of(owners_, [&](const auto& kept) { return kept.get() == &type->contract(); });
      aggregates.try_emplace(type->contract().name(), type->contract(), remote);
      if (!remote) keep(type);
    }
  }
  for (const auto* contract : contracts_of(all)) aggregates.try_emplace(contract->name(), *contract, false);
  for (const auto& view : views)
    for (const auto& make : view.queries) {
      const std::shared_ptr<const runtime::query_handler> query = make(nullptr);
      queries.emplace(query->contract().name(), &query->contract());
      keep(query);
    }
}

result<const visible_aggregate*> catalog::find_aggregate(std::string_view name) const {
  return find_named(aggregates, name, "unknown_type", "there is no aggregate");
}

result<const schema::query_contract*> catalog::find_query(std::string_view name) const {
  BV_ASSIGN(const auto* found, find_named(queries, name, "unknown_query", "there is no query"));
  return *found;
}

result<const std::string*> catalog::find_saga(std::string_view name) const {
  return find_named(domains_of_sagas_, name, "saga_definition_unknown", "there is no saga");
}

result<followed_event> catalog::find_event(std::string_view name) const {
  const auto dot = name.find('.');
  if (dot == name.npos) return failure(error_kind::invalid, "unknown_event", "write an event as AGGREGATE.EVENT");
  BV_ASSIGN(const auto* aggregate, find_aggregate(name.substr(0, dot)));
  const auto& events = aggregate->contract().events();
  std::map<std::string, const schema::event_type*, std::less<>> by_name;
  for (const auto& event : events) by_name.emplace(event.name, &event);
  BV_ASSIGN(const auto* found,
            find_named(by_name, name.substr(dot + 1), "unknown_event", aggregate->contract().name() + " has no event"));
  if (const auto successor = (*found)->replaced_by; successor && !aggregate->remote)
    return failure(error_kind::invalid, "unknown_event", "it is replaced; use " + events[*successor].name);
  return followed_event{aggregate, (*found)->ordinal};
}

std::string metadata_of(const runtime::logged_event& event) {
  edge::json_text out;
  out.open('{').text("tenant", event.entity.tenant()).text("type", event.entity.type()).text("id", event.entity.id());
  out.number("version", event.version).text("at", to_rfc3339(event.at));
  return out.text("principal", signature::of(event.principal).principal).close('}').take();
}

}  // namespace bv::remote
