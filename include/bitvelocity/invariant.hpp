// Invariants: conditions that must hold under any fault. The simulator checks them against every committed event.
//
//     struct sold_once {
//       std::set<std::string> sold;
//       bv::invariant_violation on(const train::event& happened);
//     };
//     bv::make_invariant<train::contract, sold_once>("sold_once", "No seat is sold twice.")
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"

namespace bv {

namespace sim {
struct playbook;
}
namespace detail {
class system_watcher;
}  // namespace detail

/// A sentence that describes the violation, or `std::nullopt` if there is none.
using invariant_violation = std::optional<std::string>;
/// The earlier name of `invariant_violation`.
using complaint = invariant_violation;

/// A condition that must hold for every entity of a type.
struct invariant {
  std::string name, says, type;
  /// Creates the checker for one entity in one simulation run.
  std::function<std::function<invariant_violation(bytes_view event)>()> begin;
  /// Replaces `type` and `begin` for an invariant that spans entities (system_invariant.hpp).
  std::function<std::shared_ptr<detail::system_watcher>()> begin_system = {};
};

/// Each entity gets its own `Watcher`, whose `invariant_violation on(const event&)` receives the entity's events in order.
template <class Contract, class Watcher>
invariant make_invariant(std::string name, std::string says) {
  return {std::move(name), std::move(says), Contract::reflection().name(), [] {
            return [watcher = Watcher{}](bytes_view stored) mutable -> invariant_violation {
              typename Contract::event_type event;
              if (!Contract::decode(stored, event)) return "an event can't be read";
              return watcher.on(event);
            };
          }};
}

/// Replaces an external service in the simulator, which never calls the real one.
struct service_double {
  std::string service;
  /// Must be deterministic. `script` is the `body` of the scenario's `[[service]]` table, or empty. Each run works on
  /// its own copy, so state that is captured by value starts fresh.
  std::function<result<bytes>(bytes_view request, std::string_view script)> respond;
};

/// The earlier name of `with_invariants`.
std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all);
std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all, std::vector<service_double> doubles);

/// Registers invariants with a domain: `.simulated(bv::with_invariants({sold_once()}))`.
inline std::shared_ptr<const sim::playbook> with_invariants(std::vector<invariant> all) {
  return holding(std::move(all));
}
/// For a domain with service adapters: `.simulated(bv::with_invariants({sold_once()}, {{"locks", open_lock}}))`.
inline std::shared_ptr<const sim::playbook> with_invariants(std::vector<invariant> all,
                                                            std::vector<service_double> doubles) {
  return holding(std::move(all), std::move(doubles));
}

}  // namespace bv
