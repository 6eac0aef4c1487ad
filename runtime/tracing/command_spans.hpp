// The spans of a command:
//
//   caller ─▶ forward TYPE ─▶ TYPE COMMAND ─▶ commit
//             (on a follower)  (on the leader)
//
// Each span ends when the command is answered. Callers check is_traced() first, which is all that other commands cost.
// The command's span becomes the traceparent that is stored, so the spans of reactions and deliveries are its children.
// A leader can fail after it has replicated that record. The span's ID is therefore derived from the command ID, and
// the next leader reports the same span when it answers the repeated command.
#pragma once

#include "runtime/gateway.hpp"
#include "runtime/metrics.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::schema {
class aggregate_contract;
}

namespace bv::runtime {

/// Whether `tracing`, which may be null, records the request.
inline bool is_traced(const tracer* tracing, const command_request& request) {
  return tracing != nullptr && tracing->records(request.from.effective_trace());
}

/// How a command has reached its shard.
struct command_arrival {
  timestamp admitted;
  storage::shard_id shard;
  bool forwarded = false;           ///< it has passed trace_forwarding(), on this node or another
  histogram* latency_us = nullptr;  ///< gets the span as an exemplar; may be null
};

/// `tracing` must outlive `answer`.
void trace_forwarding(tracer& tracing, command_request& request, receipt_handler& answer);
void trace_command(tracer& tracing, const schema::aggregate_contract& contract, const command_arrival& arrival,
                   command_request& request, receipt_handler& answer);
/// The response now waits until the entity's records are committed.
void trace_commit(tracer& tracing, const command_request& request, receipt_handler& answer);

}  // namespace bv::runtime
