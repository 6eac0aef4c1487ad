// Rows:
//   s/<model>           the numbers and digests of the current and the shadow version; every model has this row
//   d/<model>/<number>  a definition
//
// A definition can have a megabyte, so a decision reads only the first row, and finds the prepared scorer in the node's
// cache by its digest. Equal digests mean equal scorers, so the cache needs no invalidation.
#include "actors/shared/models/views/deployment.hpp"

#include <bitvelocity/view.hpp>

#include "actors/shared/models/contracts/bv_models.hpp"

namespace bv::models {
namespace {

using bv_models::deployment_row;

std::string definition_key(std::string_view model_name, std::uint32_t number) {
  return join_key({"d", model_name, std::to_string(number)});
}

struct record_versions {
  result<void> operator()(rows& all, const happened<model::version_added>& fact) const {
    if (fact.event.dropped != 0) all.remove(definition_key(fact.id, fact.event.dropped));
    all.put(definition_key(fact.id, fact.event.added.number), fact.event.definition);
    return all.update<deployment_row>(join_key({"s", fact.id}), [](deployment_row& /*row*/) {});
  }
  result<void> operator()(rows& all, const happened<model::promoted>& fact) const {
    return set_current(all, fact.id, fact.event.number, fact.event.digest);
  }
  result<void> operator()(rows& all, const happened<model::rolled_back>& fact) const {
    return set_current(all, fact.id, fact.event.number, fact.event.digest);
  }
  result<void> operator()(rows& all, const happened<model::shadow_changed>& fact) const {
    return all.update<deployment_row>(join_key({"s", fact.id}), [&](deployment_row& row) {
      row.shadow = fact.event.number;
      row.shadow_digest = fact.event.digest;
    });
  }

  static result<void> set_current(rows& all, std::string_view id, std::uint32_t number, const std::string& hash) {
    return all.update<deployment_row>(join_key({"s", id}), [&](deployment_row& row) {
      row.current = number;
      row.current_digest = hash;
    });
  }
};

result<bv_models::bv_model_version_definition> get_version(const bv_models::get_bv_model_version& query,
                                                           const table& all) {
  BV_ASSIGN(auto found, all.find<definition>(definition_key(query.model, query.number)));
  if (!found)
    return bv_models::unknown("model_version_unknown",
                              "the model '" + query.model + "' has no version " + std::to_string(query.number));
  return bv_models::bv_model_version_definition{std::move(*found), 0};
}

deployed_version load_version(const runtime::facts& known, std::string_view tenant, std::string_view model_name,
                              std::uint32_t number, const std::string& hash) {
  if (number == 0) return {};
  if (const auto cached = known.find_cached(hash)) return {number, std::static_pointer_cast<const scorer>(cached)};
  auto stored = runtime::find_row<definition>(known, deployment_view_name,
                                              join_key({tenant, definition_key(model_name, number)}));
  if (!stored) return {};
  auto prepared = scorer::make(std::move(*stored));
  if (!prepared) return {};
  const auto shared = std::make_shared<const scorer>(std::move(*prepared));
  known.cache(hash, shared);
  return {number, shared};
}

}  // namespace

deployment find_deployment(const runtime::facts& known, std::string_view tenant, std::string_view model_name) {
  const auto row = runtime::find_row<deployment_row>(known, deployment_view_name, join_key({tenant, "s", model_name}));
  if (!row) return {};
  return {load_version(known, tenant, model_name, row->current, row->current_digest),
          load_version(known, tenant, model_name, row->shadow, row->shadow_digest), true};
}

domain_view deployment_view() {
  return view(std::string(deployment_view_name), revision{2})
      .per_entity_order()
      .on_each<model::contract>(record_versions{})
      .query<get_version>();
}

}  // namespace bv::models
