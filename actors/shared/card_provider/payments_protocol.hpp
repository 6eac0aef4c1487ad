// The mock payment provider approves orders and top-ups without collecting money. A node with logins therefore warns
// about it, and one that also has a public URL starts only if the config allows the mock. An upgrade must not keep a
// node from starting, so this applies only to data directories that were created with the file `payments-guarded`.
#pragma once

#include <bitvelocity/adapter/protocol.hpp>
#include <memory>

#include "actors/shared/card_provider/adapter.hpp"

namespace bv::card_provider {

/// The providers that the config can choose in place of the mock. All members are null if the program has none.
struct external_providers {
  config::problems (*check)(const config::values&) = nullptr;
  /// Whether the config enables one that is not simulated.
  bool (*collects_money)(const config::values&) = nullptr;
  /// Returns null if the config enables none.
  std::unique_ptr<adapter> (*make)(const config::values&, const runtime::clock&, sagas::timer&,
                                   const edge::outbound_log&) = nullptr;
};

/// Supplies the payment processor to a node's sagas, with the table `[payments]`. It accepts no requests.
edge::protocol payments_protocol(external_providers providers = {});

}  // namespace bv::card_provider
