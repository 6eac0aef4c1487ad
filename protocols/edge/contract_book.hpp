#pragma once

#include <string_view>
#include <utility>
#include <vector>

#include "protocols/schema/contract.hpp"

namespace bv::edge {

/// The contracts of the node, by type.
class contract_book {
 public:
  explicit contract_book(std::vector<const schema::aggregate_contract*> all) : all_(std::move(all)) {}
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& all() const { return all_; }
  /// Null if there is none.
  [[nodiscard]] const schema::aggregate_contract* find(std::string_view type) const {
    for (const auto* one : all_)
      if (one->name() == type) return one;
    return nullptr;
  }

 private:
  std::vector<const schema::aggregate_contract*> all_;
};

/// What a client is told who names a type that is not in the book.
inline error unknown_type(std::string_view type) {
  return {error_kind::not_found, "unknown_type", "there is no aggregate type '" + std::string(type) + "'", {}};
}

}  // namespace bv::edge
