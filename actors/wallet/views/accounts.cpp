// What accounts know of each other and of the rules for all of them:
//   a/<tenant>/<id>      the account's row
//   l/<tenant>/<kind>    the limits of accounts of that kind
//   e/<tenant>/<owner>   an erased principal, whose accounts are closed

#include "actors/wallet/views/accounts.hpp"

#include <bitvelocity/toolkit/accounts.hpp>
#include <bitvelocity/toolkit/config.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "actors/wallet/rules/wallet_limits.hpp"

namespace bv::payments {
namespace {

bytes limits_key(std::string_view tenant, std::string_view kind) {
  bytes key("l/");
  key.append(tenant).append("/").append(kind);
  return key;
}

bytes erased_owner_key(std::string_view tenant, std::string_view owner) {
  return common::row_key('e', {tenant, owner});
}

class accounts_projection final : public runtime::projection {
 public:
  std::string name() const override { return std::string(accounts_name); }
  std::uint32_t revision() const override { return 3; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::vector<runtime::event_interest> interests() const override {
    return {runtime::interest_in<account::contract, account::opened>(),
            {"limits"},
            runtime::interest_in<identity::issuer::contract, identity::issuer::key_destroyed>()};
  }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override {
    if (logged.entity.type() == "limits") return apply_limits(logged, rows);
    if (logged.entity.type() != "account") return apply_erasure(logged, rows);
    account::event happened;
    BV_TRY(account::contract::decode(logged.payload, happened));
    const auto& fact = std::get<account::opened>(happened);
    rows.put(account_key(logged.entity.tenant(), fact.id),
             encode(statement::account_row{fact.id, fact.owner, fact.kind, fact.currency}));
    return {};
  }

 private:
  static result<void> apply_erasure(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    identity::issuer::event happened;
    BV_TRY(identity::issuer::contract::decode(logged.payload, happened));
    if (const auto* const erased = std::get_if<identity::issuer::key_destroyed>(&happened))
      rows.put(erased_owner_key(erased->tenant, erased->person), erased->person);
    return {};
  }

  static result<void> apply_limits(const runtime::logged_event& logged, runtime::projection_rows& rows) {
    limits::event happened;
    BV_TRY(limits::contract::decode(logged.payload, happened));
    // Withdrawn ones are no limits, not the node's.
    const auto* fact = std::get_if<limits::changed>(&happened);
    rows.put(limits_key(logged.entity.tenant(), logged.entity.id()), encode(fact ? fact->rules : limits::rules{}));
    return {};
  }
};

result<void> require_owner_not_erased(const runtime::context& ctx, const std::string& id, std::string_view owner) {
  if (!ctx.known.find(accounts_name, erased_owner_key(ctx.self.tenant(), owner))) return {};
  return common::unknown("recipient_unknown", "account " + id + " is closed", "to");
}

}  // namespace

bytes account_key(std::string_view tenant, std::string_view id) {
  bytes key("a/");
  key.append(tenant).append("/").append(id);
  return key;
}

std::string owner_of(const statement::account_row& account) {
  return is_platforms(account.kind) ? std::string() : account.owner;
}

std::optional<statement::account_row> find_account(const runtime::context& about, std::string_view id) {
  auto found = about.find<statement::account_row>(accounts_name, account_key(about.self.tenant(), id));
  if (found) found->owner = owner_of(*found);
  return found;
}

result<statement::account_row> find_recipient(const runtime::context& about, const std::string& id,
                                              const common::money& amount) {
  auto found = find_account(about, id);
  if (!found) return common::unknown("recipient_unknown", "there is no account " + id, "to");
  if (is_platforms(found->kind))
    return common::unknown("recipient_unknown",
                           "account " + id + " belongs to the platform and cannot receive transfers", "to");
  // Sagas still deliver what is owed, such as the refund of an order.
  if (!about.principal.empty()) BV_TRY(require_owner_not_erased(about, id, found->owner));
  BV_TRY(common::require_same_currency(common::money{0, found->currency}, amount));
  return *std::move(found);
}

result<void> require_not_closed(const runtime::context& ctx, const std::string& id) {
  const auto found = find_account(ctx, id);
  if (!found) return {};
  return require_owner_not_erased(ctx, id, found->owner);
}

std::string platform_account(const runtime::context& about, account::kind of, const std::string& currency) {
  constexpr int taken_max = 16;  // by people, before such names were kept for the platform
  auto name = of == account::kind::fees ? fees_account(currency) : outside_account(currency);
  for (int i = 0; i < taken_max; ++i, name += '~') {
    const auto there = find_account(about, name);
    if (!there || (there->kind == of && there->currency == currency)) break;
  }
  return name;
}

limits::rules limits_of(const runtime::context& about, account::kind of, const std::string& currency) {
  if (const auto set = about.find<limits::rules>(accounts_name, limits_key(about.self.tenant(), to_string(of))))
    return *set;
  if (of != account::kind::wallet) return {};
  if (const auto configured = about.find<limits::rules>(runtime::settings_name, wallet_limits_setting(currency)))
    return *configured;
  return default_wallet_limits(currency);
}

std::unique_ptr<runtime::projection> make_accounts() { return std::make_unique<accounts_projection>(); }

}  // namespace bv::payments
