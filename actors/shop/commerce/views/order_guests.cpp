// The guests that have logged in. Orders stay under the guest's principal, so one that is placed just after the login is
// found too. The read model is global, because decisions and lists of every shard need it.

#include <bitvelocity/toolkit/accounts.hpp>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/views/orders_by_customer.hpp"

namespace bv::commerce {
namespace {

class order_guests_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(guests_view_name); }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<identity::person::contract, identity::person::guest_joined>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    identity::person::event happened;
    BV_TRY(identity::person::contract::decode(logged.payload, happened));
    if (const auto* const joined = std::get_if<identity::person::guest_joined>(&happened))
      rows.put(guest_key(logged.entity.tenant(), joined->person, joined->guest), joined->guest);
    return {};
  }
};

}  // namespace

bool was_guest(const runtime::context& about, std::string_view guest) {
  if (about.principal.empty() || about.principal == guest) return false;
  return about.known.find(guests_view_name, guest_key(about.self.tenant(), about.principal, guest)).has_value();
}

bool may_read_order(std::string_view tenant, const runtime::asking& from, const order::state& order) {
  if (from.has_scope("order:read:any") || (!from.principal.empty() && from.principal == order.customer)) return true;
  return from.known != nullptr && from.known->find(guests_view_name, guest_key(tenant, from.principal, order.customer));
}

result<std::vector<std::string>> former_guests(std::string_view tenant, const runtime::asking& from) {
  constexpr std::size_t guests_max = 1'000;
  std::vector<std::string> guests;
  const auto* const view = from.find_view ? from.find_view(guests_view_name) : nullptr;
  if (view == nullptr) return guests;
  BV_ASSIGN(auto entries, common::read_index(*view, {guest_key(tenant, from.principal, "")}, std::nullopt, guests_max));
  guests.reserve(entries.size());
  for (auto& entry : entries) guests.push_back(std::move(entry.value));
  return guests;
}

std::unique_ptr<runtime::projection> make_order_guests() { return std::make_unique<order_guests_projection>(); }

}  // namespace bv::commerce
