#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/payments.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::test {

/// What a node's read models make of the events of others: it is what the rules of payments look up.
class known_market {
 public:
  template <class Contract>
  known_market& see(std::string_view type, std::string_view id, const typename Contract::event_type& happened) {
    for (auto& one : models_)
      if (wants(one, type, static_cast<std::uint16_t>(happened.index()))) one.see<Contract>(type, id, happened);
    return *this;
  }
  known_market& see_wallet(const std::string& id, const std::string& currency = "USD") {
    return see<payments::account::contract>(
        "account", id, payments::account::opened{id, id, payments::account::kind::wallet, currency, start, {}});
  }
  known_market& see_merchant(const std::string& id, const std::string& owner, const std::string& currency = "USD") {
    return see<payments::account::contract>(
        "account", id, payments::account::opened{id, owner, payments::account::kind::merchant, currency, start, id});
  }

  void tell(known_facts& to) const {
    for (const auto& one : models_)
      for (const auto& [key, row] : one.rows->all()) to.put(one.projection->name(), key, row);
  }
  std::shared_ptr<memory_rows> rows(std::string_view name) const {
    return std::ranges::find(models_, name, [](const read_model& one) { return one.projection->name(); })->rows;
  }

 private:
  static bool wants(const read_model& of, std::string_view type, std::uint16_t ordinal) {
    const auto all = of.projection->interests();
    const auto found = std::ranges::find(all, type, &runtime::event_interest::type);
    return found != all.end() && (found->ordinals.empty() || std::ranges::count(found->ordinals, ordinal) > 0);
  }
  static std::vector<read_model> make_models() {
    std::vector<read_model> all;
    for (const auto& one : payments::domain().views) all.push_back({one.rules});
    return all;
  }

  std::vector<read_model> models_ = make_models();
};

}  // namespace bv::test
