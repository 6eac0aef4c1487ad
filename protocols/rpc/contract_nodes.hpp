#pragma once

#include <memory>
#include <vector>

#include "base/schema/contract.hpp"
#include "protocols/rpc/rpc.capnp.h"

namespace bv::rpc {

/// The contracts with all Cap'n Proto schemas that they refer to.
void write(const std::vector<const schema::aggregate_contract*>& aggregates,
           const std::vector<const schema::query_contract*>& queries, wire::Contracts::Builder to);

/// Contracts that came over the wire, by name. They refer to schemas that live in here.
class received_contracts {
 public:
  /// A contract with something in it that this version does not know is
  /// passed over. Throws kj::Exception if the schemas contradict themselves.
  explicit received_contracts(wire::Contracts::Reader from);
  ~received_contracts();

  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const;
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc
