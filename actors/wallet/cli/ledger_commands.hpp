#pragma once

#include <bitvelocity/command.hpp>
#include <cstdint>

namespace bv::tools {

/// `bv ledger verify`: reads the journal of all accounts while the node serves, and proves that each transfer
/// balances and that all of them together are nobody's gain. Error `ledger_wrong` if not; what is wrong is printed.
result<void> run_ledger_verify(rpc::node_client& node, const client_manner& how);

struct ledger_sample_options {
  std::uint32_t merchants = 50, consumers = 1'000;
  std::uint32_t payments = 5'000;
};

/// `bv ledger sample`: a market to look at: merchants with a barcode each,
/// consumers with money, and what they have bought. The same again adds nothing.
result<void> run_ledger_sample(rpc::node_client& node, const ledger_sample_options& what, const client_manner& how);

}  // namespace bv::tools
