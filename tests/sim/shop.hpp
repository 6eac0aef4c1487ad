#pragma once

#include "actors/domains.hpp"
#include "sim/plan/playbook.hpp"

/// The simulator knows no domain. Its tests play with the program's own: a shop, and wallets.
namespace bv::sim {

inline const domain_list& hosted() {
  static const auto all = all_domains();
  return all;
}

/// The contracts of all that a node hosts.
inline std::span<const schema::aggregate_contract* const> all_contracts() {
  static const auto all = hosted_contracts(hosted());
  return all;
}

}  // namespace bv::sim
