#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/admin/operation.hpp"
#include "protocols/connector/registry.hpp"
#include "protocols/edge/contract_book.hpp"

namespace bv::connector {

/// Adds the connectors that send personal fields to the result of `bv privacy erase`: as `erasingConnectors` if they
/// apply the erasure, and otherwise as `holdingConnectors`.
class erasure_report {
 public:
  /// Ignores a connector that sends no personal field.
  void add(const outgoing_declaration& declared, const edge::contract_book& contracts);
  /// Replaces the erasure among the operations, if there is one. The report must outlive them.
  void extend(std::vector<std::unique_ptr<admin::operation>>& operations) const;

 private:
  class extended_erasure;
  struct recipient {
    std::string description, tenant;
    bool applies_erasures = false;
  };
  std::vector<recipient> recipients_;
};

}  // namespace bv::connector
