#include "protocols/http/typed/reading.hpp"

#include "base/schema/foreign/routes.hpp"
#include "base/text/split.hpp"
#include "protocols/http/identity.hpp"

namespace bv::http {
namespace {

bool means_own(const std::vector<schema::route>& routes) {
  const auto* const route = schema::route_without_id(routes);
  return route && route->entity == schema::entity_source::principal;
}

}  // namespace

result<entity_key> entity_meant(const schema::aggregate_contract& of, const std::vector<schema::route>& routes,
                                const edge::caller& who, std::string_view id) {
  if (id.empty() && means_own(routes)) {
    BV_ASSIGN(id, required_principal(who));
  }
  if (id.empty()) return failure(error_kind::invalid, "missing_field", "is required: the id of the " + of.name(), "id");
  return entity_key::make(who.tenant(), of.name(), id);
}

bool is_always_there(const schema::aggregate_contract& of, const edge::caller& who, const entity_key& entity) {
  return entity.id() == who.principal() && means_own(of.state_routes());
}

result<edge::event_filter> events_meant(const schema::aggregate_contract& of, const edge::caller& who,
                                        std::string_view id, const std::vector<std::string>& types) {
  const auto named = join(types, ",");
  const bool all = named.find_first_not_of(',') == named.npos;
  return edge::event_filter::parse(all ? of.name() : named, id.empty() ? "" : of.name() + "/" + std::string(id),
                                   edge::contract_book({&of}), who.tenant());
}

result<std::size_t> history_count(std::optional<std::uint64_t> said, std::string_view where) {
  if (said == 0u) return schema::below_min(where, 1, "0");
  if (said > history_count_max) return schema::above_max(where, history_count_max, std::to_string(*said));
  return said.value_or(history_count_usual);
}

}  // namespace bv::http
