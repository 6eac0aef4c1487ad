#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "runtime/gateway.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::rpc {

template <class T>
using answer_handler = std::function<void(result<T>)>;

/// Which committed events somebody follows.
struct follow_request {
  std::vector<runtime::event_interest> wanted;  ///< none: all
  std::string after;                            ///< runtime::log_cursor as text; empty: from now on
  /// Passes over events that retention has deleted. Otherwise, and before protocol 1.5, they cause `offset_dropped`.
  bool skips_dropped = false;
};

/// Events in the order of their shards' logs. `cursor` is the place
/// behind them: follow_request::after of whoever goes on there.
struct followed_events {
  std::vector<runtime::logged_event> events;
  std::string cursor;
};

/// What a developer can do with a node, wherever it is: behind a socket, in this
/// process, in a simulated world. Commands, states and events are Cap'n Proto messages;
/// the contracts turn them into JSON and back (schema::message_draft, schema::to_json).
///
/// A client speaks for one principal, whom a command's caller need not name.
///
/// Threads: any. A handler is called exactly once (follow's: until its handle is
/// gone), on any thread, possibly before the call returns; it must not block.
class node_client {
 public:
  virtual ~node_client() = default;

  /// A client of the same node for somebody else, which must go
  /// before this one; null where nobody may speak for others.
  [[nodiscard]] virtual std::unique_ptr<node_client> for_principal(std::string) const { return nullptr; }

  /// The only tenant that the credential can access. Empty if it can access all, or the node is before protocol 1.5.
  [[nodiscard]] virtual std::string own_tenant() const { return {}; }

  /// By name; they live as long as the client.
  [[nodiscard]] virtual const std::vector<const schema::aggregate_contract*>& aggregates() const = 0;
  [[nodiscard]] virtual const std::vector<const schema::query_contract*>& queries() const = 0;

  /// The way to every entity. If the node can't be reached: `unavailable`, code
  /// `node_unreachable`, when nothing was sent, `timeout`, code `connection_lost`,
  /// when it may have happened: asking again with the same command id is then safe.
  virtual runtime::gateway& entities() = 0;

  /// `parameters` and the answer are messages of the query's two structs. An empty `tenant` selects the
  /// credential's. Errors: `unknown_query`, `other_tenant`.
  virtual void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                         answer_handler<bytes> answer) = 0;

  /// Events of one entity after a version, oldest first, at most `count_max`.
  virtual void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                       answer_handler<std::vector<runtime::logged_event>> answer) = 0;

  /// Calls `seen` with what is committed, in order, until the returned handle is destroyed or an
  /// error has come, which is the last call. Whoever is slow is sent no more until `seen` has
  /// returned. The first call, and now and then one later, has no events and says only how far the
  /// log is read. Destroying the handle waits for a call that is under way, unless that call does it.
  virtual std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen) = 0;

  /// How the node and its cluster stand, as GET /api/cluster says it: JSON.
  virtual void cluster(answer_handler<std::string> answer) = 0;

  /// What would come of a command, which is not stored: JSON, as `Trial` of /openapi.json. Error `not_inspectable`.
  virtual void try_out(runtime::command_request, answer_handler<std::string> answer) {
    answer(failure(error_kind::not_found, "not_inspectable", "this node does not support dry runs of commands"));
  }
};

}  // namespace bv::rpc
