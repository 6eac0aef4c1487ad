#pragma once

#include <stdexcept>
#include <string>

#include "runtime/node/node.hpp"
#include "tests/runtime/counter_type.hpp"

namespace bv::test {

/// A read model that depends on every detail of the order: one row lists the amounts added to all counters, as " 1 2 3".
class sequence_view final : public runtime::projection {
 public:
  explicit sequence_view(runtime::event_order order = runtime::event_order::causal, std::string name = "sequence")
      : order_(order), name_(std::move(name)) {}

  std::string name() const override { return name_; }
  std::uint32_t revision() const override { return 1; }
  runtime::event_order order() const override { return order_; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    counter::event happened;
    BV_TRY(counter::contract::decode(event.payload, happened));
    const auto amount = std::get<counter::added>(happened).amount;
    BV_ASSIGN(const auto before, rows.get("all"));
    rows.put("all", before.value_or("") + " " + std::to_string(amount));
    if (amount == throws_at) throw std::runtime_error("planted fault");
    return {};
  }

  std::int64_t throws_at = -1;  ///< after it has changed the row

 private:
  const runtime::event_order order_;
  const std::string name_;
};

inline std::string sequence_of(const runtime::node& node, std::string_view name = "sequence") {
  return node.projection_of(name)->get("all").value_or(std::nullopt).value_or("");
}

}  // namespace bv::test
