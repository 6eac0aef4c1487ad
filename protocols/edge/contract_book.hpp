#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>
#include <vector>

#include "base/entity_key.hpp"
#include "base/schema/contract.hpp"

namespace bv::edge {

/// What a client is told who names a type that is not in the book.
inline error unknown_type(std::string_view type) {
  return {error_kind::not_found, "unknown_type", "there is no aggregate type '" + std::string(type) + "'", {}};
}

inline error no_such_entity(const entity_key& entity) {
  return {error_kind::not_found,
          "not_found",
          "there is no " + std::string(entity.type()) + " '" + std::string(entity.id()) + "'",
          {}};
}

/// What a node does with IDs that have a placement key (base/entity_key.hpp).
enum class placement_keys : std::uint8_t {
  rejected,   ///< an earlier release must be able to open its data
  accepted,   ///< from clients
  generated,  ///< also for `$Bv.placed` fields
};

/// The contracts of the node, by type.
class contract_book {
 public:
  explicit contract_book(std::vector<const schema::aggregate_contract*> all,
                         placement_keys keys = placement_keys::accepted)
      : all_(std::move(all)), keys_(keys) {}
  [[nodiscard]] placement_keys placement() const { return keys_; }
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& all() const { return all_; }
  /// Null if there is none.
  [[nodiscard]] const schema::aggregate_contract* find(std::string_view type) const {
    for (const auto* one : all_)
      if (one->name() == type) return one;
    return nullptr;
  }
  /// "cart/alice", of a type that is in the book. Errors: `unknown_type`, and as entity_key::make.
  [[nodiscard]] result<entity_key> entity(std::string_view text, std::string_view tenant) const {
    const auto type = text.substr(0, text.find('/'));
    if (!find(type)) return failure(unknown_type(type));
    return entity_key::make(tenant, type, text.substr(std::min(text.size(), type.size() + 1)));
  }

 private:
  std::vector<const schema::aggregate_contract*> all_;
  placement_keys keys_;
};

}  // namespace bv::edge
