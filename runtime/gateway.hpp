#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/decoded_value.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// Where a command comes from. The last three are the system itself, and have no name.
enum class origin : std::uint8_t { unsaid, credential, operators_socket, saga, timer, node };

/// Who asks, and what the answer is to be traced by. Travels with every command and into the journal.
struct caller {
  std::string principal;     ///< a bv::signature; empty for the system itself (timers, sagas)
  std::string trace;         ///< W3C traceparent and tracestate (base/trace_context.hpp), or empty
  std::string correlation;   ///< as the client sent it, or empty
  bool is_operator = false;  ///< runs the platform; said only where a command's rules want to know ($Bv.sender(maker))
  origin source = origin::unsaid;  ///< without a name it has to be said: nobody is the system by default
  /// Optional, within a node: supplies `trace` and `correlation` where they are empty, so that the many commands of a
  /// saga share one copy. What executes or forwards a command must use the two functions below.
  std::shared_ptr<const caller> cause = {};
  std::string roles = {};  ///< separated by spaces; empty for the system, and for a request on behalf of another user

  [[nodiscard]] const std::string& effective_trace() const { return cause && trace.empty() ? cause->trace : trace; }
  [[nodiscard]] const std::string& effective_correlation() const {
    return cause && correlation.empty() ? cause->correlation : correlation;
  }
};

/// What begins a command's id if it stands for the id that the client gave to what the
/// command makes: the same again is answered as the first time, another command with that
/// id is refused. A refusal is never kept under it, for then there is nothing of that id.
inline constexpr std::string_view own_id_prefix = "own/";

/// Keeps the order of commands that are sent to one entity without waiting for responses (command_chains.hpp).
struct command_link {
  std::uint64_t id = 0;  ///< unique to this attempt; 0: the command is in no chain
  /// The `id` of the previous command. Unless the entity has recorded the outcome of that one, this one fails with
  /// `out_of_order` and has no effect. 0 starts a chain.
  std::uint64_t after = 0;
};

struct command_request {
  entity_key entity;
  bytes command;           ///< Cap'n Proto message, root: the contract's Command
  std::string command_id;  ///< at most 256 bytes; empty: the command is not remembered, a retry acts again
  caller from;
  timestamp deadline;  ///< 0: the node's default. After it the answer is `timeout`, whatever happened
  std::optional<std::uint64_t> expected_version;  ///< else `precondition_failed`, nothing happens
  /// The id of another command to the same entity, which this one takes back. If it
  /// comes later, it is refused as `command_voided`: a command may be on its way
  /// for as long as its deadline allows, and is sent again meanwhile. Empty: none.
  std::string voids = {};
  bool wants_events = false;  ///< asks for receipt::payloads
  command_link link = {};
  /// The sender acts on a rejection, so a temporary one is stored as final and a retry gets it again.
  bool rejection_is_final = false;
  /// Optional: the contract's `command_type` that `command` was encoded from. It is not sent to other nodes.
  decoded_value value = {};
  /// A single node then responds once the outcome is appended to its journal, before it is committed. The sender must
  /// keep the rules of order/commit_order.hpp.
  bool responds_at_append = false;
  /// Of a command that was passed on: a lower bound for when it first arrived, by this node's clock. Otherwise 0.
  timestamp taken_in = {};
};

/// The total size of the events that a receipt can carry.
inline constexpr std::size_t receipt_payloads_size_bytes_max = std::size_t{64} << 10;

/// The answer to an accepted command. The same for every retry of the same command id.
struct receipt {
  std::uint64_t version = 0;          ///< of the entity after the command
  std::vector<std::uint16_t> events;  ///< ordinals of the events that it caused; may be empty
  bool repeated = false;              ///< this is the first answer again
  /// Where what was made can be read, as a path of HTTP; empty: nowhere. The door says it (edge::guard).
  std::string location = {};
  /// For command_request::wants_events: one message of the contract's Event for each of `events`. Empty if they exceed
  /// receipt_payloads_size_bytes_max, if an older version accepted the command, or if the command is repeated after the
  /// entity has dropped them (remembered_commands).
  std::vector<bytes> payloads = {};
};
using receipt_handler = std::function<void(result<receipt>)>;

/// What a view may miss.
enum class consistency : std::uint8_t {
  linearizable,  ///< nothing that anybody was told before it was asked
  /// What this node has not taken in yet, whoever wrote it. It is a committed state
  /// of the entity, and none older than a stale view of it that this node's process
  /// gave before. Nobody else is asked: so it comes where there is no leader.
  stale,
};

struct view_request {
  entity_key entity;
  timestamp deadline = {};  ///< 0: the node's default. After it the answer is `timeout`
  consistency wanted = consistency::linearizable;
  /// Answers once the entity has this version: for those who know
  /// that it will come, as a saga makes it. Not for a stale view.
  std::uint64_t at_least = 0;
  /// Also waits while the entity is aggregate_type::in_progress(), without encoding the states in between. An older
  /// leader ignores this. Only with `at_least`.
  bool when_finished = false;
  /// The caller does not need entity_view::state. The response may then have entity_view::phase instead, which saves
  /// encoding the state. Another node's response has the state.
  bool without_state = false;
};

/// How a stale view stands to what is committed, as far as its
/// node knows. Without a leader the node hears of nothing new.
struct staleness {
  bool leader_known = false;
  std::uint64_t batches_behind = 0;  ///< of the entity's shard: known to be committed, and not taken in here
};

/// How far an entity that is a process, such as a saga, has come. Any other entity counts as `ended`.
enum class process_phase : std::uint8_t {
  under_way,
  ended,    ///< completed or compensated
  stopped,  ///< parked or discarded
};

/// The state of an entity. Version 0 means that it has no events yet: `state` is then the type's initial one.
struct entity_view {
  std::uint64_t version = 0;
  bytes state;                              ///< Cap'n Proto message, root: the contract's State
  std::optional<staleness> stale = {};      ///< if a stale view was wanted
  bool deleted = false;                     ///< by a `$Bv.deletes` event; `state` then has only its owner fields
  std::optional<process_phase> phase = {};  ///< set if `state` was left out for view_request::without_state
};
using view_handler = std::function<void(result<entity_view>)>;

/// The way to every aggregate, wherever it lives. Threads: any. A handler is called exactly once, on any
/// thread, possibly before the call returns; it must not block.
class gateway {
 public:
  virtual ~gateway() = default;
  /// Answers when the command's events are committed, or with the reason why there are none. `answer` may run on a
  /// thread that serves sockets or the journal, so it must not wait.
  virtual void ask(command_request request, receipt_handler answer) = 0;
  /// Answers when everything that the state depends on is committed.
  virtual void view(view_request request, view_handler answer) = 0;
  /// Calls `done` once the read models of this node have all that was committed anywhere
  /// when this was called: what they show then misses nothing that anybody was told before.
  /// Errors: they have not by `deadline` (0: the node's default), or too many wait.
  virtual void when_current(timestamp deadline, std::function<void(result<void>)> done) {
    static_cast<void>(deadline);
    done({});  // where there are no read models that could trail
  }
};

}  // namespace bv::runtime
