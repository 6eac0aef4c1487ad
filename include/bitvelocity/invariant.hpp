// Invariants: conditions that must hold under any fault. The simulator checks them against every committed event.
//
//     struct sold_once {
//       std::set<std::string> sold;
//       bv::complaint on(const train::event& happened);
//     };
//     bv::make_invariant<train::contract, sold_once>("sold_once", "No seat is sold twice.")
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "protocols/schema/contract.hpp"

namespace bv {

namespace sim {
struct playbook;
}
namespace detail {
class system_watcher;
}  // namespace detail

/// A sentence that describes the violation, or `std::nullopt` if there is none.
using complaint = std::optional<std::string>;

/// A condition that must hold for every entity of a type.
struct invariant {
  std::string name, says, type;
  /// Creates the checker for one entity in one simulation run.
  std::function<std::function<complaint(bytes_view event)>()> begin;
  /// Replaces `type` and `begin` for an invariant that spans entities (system_invariant.hpp).
  std::function<std::shared_ptr<detail::system_watcher>()> begin_system = {};
};

/// Each entity gets its own `Watcher`, whose `complaint on(const event&)` receives the entity's events in order.
template <class Contract, class Watcher>
invariant make_invariant(std::string name, std::string says) {
  return {std::move(name), std::move(says), Contract::reflection().name(), [] {
            return [watcher = Watcher{}](bytes_view stored) mutable -> complaint {
              typename Contract::event_type event;
              if (!Contract::decode(stored, event)) return "an event can't be read";
              return watcher.on(event);
            };
          }};
}

/// Registers invariants with a domain: `.simulated(bv::holding({sold_once()}))`.
std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all);

/// Replaces an external service in the simulator, which never calls the real one.
struct service_double {
  std::string service;
  /// Must be deterministic. `script` is the `body` of the scenario's `[[service]]` table, or empty. Each run works on
  /// its own copy, so state that is captured by value starts fresh.
  std::function<result<bytes>(bytes_view request, std::string_view script)> respond;
};

/// For a domain with external services: `.simulated(bv::holding({sold_once()}, {{"locks", open_lock}}))`.
std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all, std::vector<service_double> doubles);

}  // namespace bv
