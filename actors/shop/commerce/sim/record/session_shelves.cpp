#include "actors/shop/commerce/sim/record/session_shelves.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <set>
#include <string>

#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/product.hpp"
#include "actors/shop/commerce/sim/record/stock.hpp"
#include "actors/shop/commerce/sim/shelf.hpp"

namespace bv::sim {
namespace {

/// Of a shelf's past: what came before is taken as it was.
constexpr std::uint64_t past_events_max = 1000;

std::set<std::string> wanted_skus(const std::vector<client_script>& people) {
  std::set<std::string> wanted, created;
  for (const auto& one : people)
    for (const auto& step : one.steps) {
      const auto* const asked = std::get_if<ask_step>(&step);
      if (asked == nullptr) continue;
      boost::system::error_code fault;
      const auto body = boost::json::parse(asked->body, fault);
      const auto* const sku = !fault && body.is_object() ? body.as_object().if_contains("sku") : nullptr;
      if (asked->entity.starts_with("inventory/")) wanted.insert(asked->entity.substr(asked->entity.find('/') + 1));
      if (sku != nullptr && sku->is_string())
        (asked->entity.starts_with("product/") ? created : wanted).emplace(sku->get_string());
    }
  for (const auto& one : created) wanted.erase(one);
  return wanted;
}

template <class Contract>
result<std::optional<recorded_state>> known(event_source& from, const std::string& id,
                                            typename Contract::state_type& state) {
  BV_ASSIGN(const auto key, entity_key::make(entity_key::default_tenant, Contract::reflection().name(), id));
  BV_ASSIGN(auto found, from.known_state(key));
  if (found) BV_TRY(Contract::decode(found->state, state));
  return found;
}

result<shelf> shelf_at(event_source& from, const std::string& sku, timestamp began) {
  shelf made{.sku = sku, .stock = 0};
  commerce::inventory::state now;
  BV_ASSIGN(const auto found, known<commerce::inventory::contract>(from, sku, now));
  if (!found) return made;
  BV_ASSIGN(const auto key, entity_key::make(entity_key::default_tenant, "inventory", sku));
  BV_ASSIGN(const auto past, from.history(key, found->version - std::min(found->version, past_events_max)));
  auto stock = now.available;
  for (const auto& one : past) {
    commerce::inventory::event happened;
    BV_TRY(commerce::inventory::contract::decode(one.payload, happened));
    if (one.at >= began && one.version <= found->version) stock -= change_of(happened);
  }
  made.stock = static_cast<std::uint32_t>(std::clamp<std::int64_t>(stock, 0, 1'000'000));
  commerce::product::state product;
  BV_TRY(known<commerce::product::contract>(from, now.product_id.empty() ? sku : now.product_id, product));
  if (product.price.minor > 0) made.price_minor = product.price.minor;
  return made;
}

}  // namespace

result<std::vector<prop>> session_shelves(event_source& from, const std::vector<client_script>& people,
                                          timestamp began) {
  std::vector<prop> all;
  for (const auto& sku : wanted_skus(people)) {
    BV_ASSIGN(const auto shelf, shelf_at(from, sku, began));
    all.push_back(to_prop(shelf));
  }
  return all;
}

}  // namespace bv::sim
