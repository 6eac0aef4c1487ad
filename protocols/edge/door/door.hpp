#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "protocols/edge/door/guard.hpp"
#include "protocols/edge/live/hub.hpp"
#include "runtime/cluster/gossip.hpp"
#include "runtime/query.hpp"

namespace bv::access {
struct credential_source;
}
namespace bv::connector {
class registry;
}
namespace bv::mqtt {
struct extensions;
}
namespace bv::runtime {
class ephemeral_channel;
class inspector;
class projection_view;
class read_model_control;
class shard_calls;
class tracer;
struct event_position;
}  // namespace bv::runtime

namespace bv::edge {

class inspection;
class stored_data;

/// The node behind a door. All of it must outlive the door, and the answers that it owes.
struct node_behind {
  runtime::gateway& entities;
  runtime::event_log& events;
  std::vector<const schema::aggregate_contract*> aggregates;
  std::vector<std::shared_ptr<const runtime::query_handler>> queries = {};
  std::function<runtime::cluster_status()> cluster = {};  ///< nothing in it if the node is alone
  std::string name = "node";
  runtime::gossip* others = nullptr;                             ///< null if the node is alone
  const runtime::inspector* inside = nullptr;                    ///< null: nobody can look into it
  const runtime::read_model_control* read_models = nullptr;      ///< null: there are none
  runtime::ephemeral_channel* ephemeral = nullptr;               ///< checks no authorization; null in tests only
  std::shared_ptr<const runtime::projection_view> members = {};  ///< `bv_members`; null if the node does not host it
  connector::registry* connectors = nullptr;      ///< set by the protocol `connector`, for those behind it
  const runtime::tracer* recent_spans = nullptr;  ///< null: the node cannot be asked for spans
  /// Set by the protocol `access`, for the equip() of later protocols. Null in auth mode dev.
  std::function<void(const access::credential_source&)> add_credential_source = {};
  /// Set by the protocol `mqtt`, for the equip() of later protocols. Null if the node does not serve MQTT.
  mqtt::extensions* mqtt_extensions = nullptr;
  stored_data* stored = nullptr;                             ///< null in tests only
  block_check is_blocked = {};                               ///< null: nobody is blocked
  std::shared_ptr<const retraction_index> retractions = {};  ///< null if no contract has `$retractedBy`
  run_secrecy_lookup secrecy_of_run = {};
  const runtime::shard_calls* replicas = nullptr;  ///< null if the node is alone
  /// A read model by its name, without a check of permissions; null if the node does not host it.
  std::function<std::shared_ptr<const runtime::projection_view>(std::string_view name)> find_view = {};

  [[nodiscard]] redactor redactor_with(std::shared_ptr<personal_keys> keys) const {
    return {std::move(keys), retractions, secrecy_of_run};
  }
};

struct door_options {
  guard_options guarded = {};                   ///< its count of shards is the log's
  std::size_t readings_waiting_max = 1024;      ///< queries, histories and pages of events: they may touch the disk
  std::chrono::milliseconds heartbeat{15'000};  ///< of listeners
  /// Receives the text of an exception in a read, which the client does not get. Threads: any.
  std::function<void(std::string_view)> on_exception = {};
};

/// The events that somebody may hear of those that he has asked for. Only a door makes one.
class clearance {
 public:
  [[nodiscard]] const event_filter& filter() const { return filter_; }

 private:
  friend class door;
  clearance(event_filter of, const claimant& holder) : filter_(std::move(of)), holder_(holder) {}
  event_filter filter_;
  claimant holder_;
};

/// Events of all shards in the order of log_merge.
struct events_read {
  std::vector<std::string> envelopes;  ///< JSON
  runtime::log_cursor after;
  bool at_end = false;
};

/// All that a protocol can ask of a node, each for a caller: so what is not for everybody is refused on all wires alike.
/// Threads, handlers and errors: as guard's. What is read from the disk is answered on a thread that may take its time
/// to render it; `too_many_queries` if too much waits for one.
class door {
 public:
  template <class T>
  using handler = std::function<void(result<T>)>;

  explicit door(node_behind node, door_options how = {});
  /// stop()
  ~door();

  [[nodiscard]] const std::string& node_name() const;
  [[nodiscard]] const contract_book& contracts() const { return entities().contracts(); }
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const;
  /// Error `unknown_query`, which tells the name that was most likely meant.
  [[nodiscard]] result<const schema::query_contract*> find_query(std::string_view name) const;
  [[nodiscard]] const credentials& callers() const { return entities().callers(); }

  /// Commands and states.
  [[nodiscard]] const guard& entities() const;

  /// Lists of entities, their past, trials and traces. Error `not_inspectable`.
  [[nodiscard]] result<const inspection*> inspect() const;

  /// `which` is one of queries(). Unless `wanted` is stale, the node first gets all that was committed anywhere: so the
  /// answer misses nothing that somebody was told before.
  void query(const caller& who, const schema::query_contract& which, bytes parameters, runtime::consistency wanted,
             handler<bytes> answer);
  /// Events of one entity after a version, oldest first. `wanted`: as above.
  void history(const caller& who, const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               runtime::consistency wanted, handler<std::vector<runtime::logged_event>> answer);
  /// As every protocol tells it: JSON.
  [[nodiscard]] result<std::string> cluster(const caller& who) const;
  /// The state of this node's read models, as JSON.
  [[nodiscard]] result<std::string> read_models(const caller& who) const;
  /// As runtime::read_model_control::resume(); `skip` may be null.
  void resume_read_model(const caller& who, std::string_view name, const runtime::event_position* skip,
                         handler<void> answer) const;

  /// The caller needs permission for every type that it names; an empty filter selects all permitted events. A scope
  /// without ":any" covers the entity with the caller's ID, or a named entity that the caller owns. Of a `$forMembers`
  /// type, the clearance shows what stream_membership allows.
  void clear(const caller& who, event_filter wanted, handler<clearance> answer) const;
  /// The same at once, of events of any entity.
  [[nodiscard]] result<clearance> clear(const caller& who, std::span<const runtime::event_interest> wanted) const;
  /// At most `count_max`, and fewer if much of the log had to be read for them.
  void read(const caller& who, clearance of, runtime::log_cursor after, std::size_t count_max,
            handler<events_read> answer);
  /// As hub::listen(); it is for the listener to end when its caller's token does. Error `too_many_streams`.
  result<void> listen(const clearance& of, runtime::log_cursor after, const hub::listener_maker& make);
  /// One of the caller's streams, for a protocol that reads the log itself. Error `too_many_streams`.
  [[nodiscard]] result<lease> hold_stream(const caller& who) const;
  /// Open streams stay open.
  void change_listeners_max(std::size_t listeners_max);
  /// Sends a notice to the entity's listeners on all nodes. It requires the scope TYPE:notify.
  void pass_on(const caller& who, const entity_key& about, std::string notice, handler<void> answer);

  /// A cursor's text; empty: before the first event. Error `bad_cursor`, with `where` as its context.
  /// A cursor from before a restore keeps its epoch if other nodes must be asked; read() and listen() accept it.
  [[nodiscard]] result<runtime::log_cursor> cursor(std::string_view text, std::string_view where) const;
  /// The log itself: for its ends and for envelopes, and for who reads it at his own pace with a clearance.
  [[nodiscard]] const event_source& log() const;

  /// Answers what waits to be read, and ends its threads. Idempotent; not from a handler.
  void stop();

 private:
  friend class run_access;
  /// As listen() and history(), without a check of permissions. The caller must not get the events.
  result<void> watch(const caller& who, const entity_key& entity, const hub::listener_maker& make);
  void stored_history(const caller& who, const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                      handler<std::vector<runtime::logged_event>> answer);

  struct parts;
  std::shared_ptr<parts> parts_;
};

/// The default of `[http] streams_max`, which also applies to a node without HTTP.
inline constexpr std::size_t default_streams_max = 32'768;

/// Whose streams those of `who` are. A caller that was not authenticated, as in auth mode dev, has no share.
claimant stream_claimant(const caller& who, const shares& each);

/// Whether there is an entity: it has events and its state is no tombstone.
bool exists(const schema::aggregate_contract& contract, const runtime::entity_view& seen);

}  // namespace bv::edge
