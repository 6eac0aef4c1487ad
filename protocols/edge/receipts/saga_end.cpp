#include "protocols/edge/receipts/saga_end.hpp"

#include <utility>

#include "base/schema/message.hpp"
#include "base/schema/sagas/saga.capnp.h"

namespace bv::edge {
namespace {

using runtime::process_phase;

/// The saga aggregate's phase(), for the response of another node. Reads two fields in place: with an older leader,
/// this runs at every commit of the saga.
process_phase phase_of_saga(bytes_view encoded) {
  using status = sagas::run::wire::Status;
  auto phase = process_phase::stopped;
  const auto read = schema::read_message(encoded, [&phase](capnp::MessageReader& message) {
    const auto state = message.getRoot<sagas::run::wire::State>();
    const auto now = state.getStatus();
    if (now == status::RUNNING || now == status::COMPENSATING || state.getHasOnlyEarlySignals())
      phase = process_phase::under_way;
    else if (now != status::PARKED && now != status::DISCARDED)
      phase = process_phase::ended;
  });
  return read ? phase : process_phase::stopped;
}

}  // namespace

void when_saga_ends(runtime::gateway& entities, runtime::view_request saga, std::function<void(bool)> done) {
  ++saga.at_least;
  saga.when_finished = true;
  saga.without_state = true;
  entities.view(saga, [&entities, saga, done = std::move(done)](const result<runtime::entity_view>& seen) mutable {
    // This node has led the saga's shard. Another node that loses the leadership is handled by request_forwarder.
    if (!seen && seen.error().code == "leadership_lost") {
      --saga.at_least;
      return when_saga_ends(entities, std::move(saga), std::move(done));
    }
    if (!seen || seen->version < saga.at_least) return done(false);
    const auto phase = seen->phase ? *seen->phase : phase_of_saga(seen->state);
    if (phase != process_phase::under_way) return done(phase == process_phase::ended);
    saga.at_least = seen->version;
    when_saga_ends(entities, std::move(saga), std::move(done));
  });
}

}  // namespace bv::edge
