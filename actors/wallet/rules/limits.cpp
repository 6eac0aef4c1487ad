#include <algorithm>
#include <array>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/limits.hpp"
#include "actors/wallet/payments.hpp"

namespace bv::payments::limits {
namespace {

using decision = result<std::vector<event>>;

/// The fees and the outside world have none.
constexpr std::array limited{account::kind::wallet, account::kind::merchant};

decision on(const state& now, const rules& wish, const runtime::context& about) {
  if (std::ranges::none_of(limited, [&](account::kind one) { return to_string(one) == about.self.id(); }))
    return malformed("kind_unknown",
                     "limits exist only for wallet and merchant, not for " + std::string(about.self.id()), "id");
  if (about.version > 0 && now.rules == wish) return std::vector<event>{};
  return std::vector<event>{changed{std::string(about.self.id()), wish, std::string(about.principal), about.now}};
}

decision on(const state& now, const reset&, const runtime::context& about) {
  if (now.rules == rules{}) return std::vector<event>{};
  return std::vector<event>{withdrawn{std::string(about.self.id()), std::string(about.principal), about.now}};
}

}  // namespace

decision decide(const state& now, const command& asked, const runtime::context& about) {
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& fact) { now.changed_by = fact.by, now.changed_at = fact.at; }, happened);
  const auto* fact = std::get_if<changed>(&happened);
  now.rules = fact ? fact->rules : rules{};
}

}  // namespace bv::payments::limits

std::unique_ptr<bv::runtime::aggregate_type> bv::payments::make_limits() {
  return std::make_unique<runtime::typed_aggregate<limits::contract>>();
}
