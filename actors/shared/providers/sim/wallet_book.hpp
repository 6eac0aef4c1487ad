#pragma once

#include <bitvelocity/simulation/checker.hpp>
#include <memory>

namespace bv::providers {

/// What the simulator knows of payments by wallet: the processor of cards never sees their money, and at rest the ledger
/// has moved what each of them says, and holds nothing for it.
std::unique_ptr<sim::domain_book> open_wallet_book();

/// In paid_after_moved.cpp.
sim::invariant paid_after_moved();

}  // namespace bv::providers
