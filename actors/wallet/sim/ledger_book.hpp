#pragma once

#include <bitvelocity/simulation/checker.hpp>
#include <cstdint>
#include <map>

namespace bv::sim {

/// What the log says of money that came into wallets from outside.
class ledger_book final : public domain_book {
 public:
  bool take(const observed_record& record) override;
  [[nodiscard]] std::int64_t money_kept() const override;
  [[nodiscard]] money_asked money_of(const saga_facts& saga) const override;

 private:
  struct top_up {
    std::int64_t minor = 0;
    bool settled = false;
  };
  std::map<node_entity, top_up> top_ups_;
};

}  // namespace bv::sim
