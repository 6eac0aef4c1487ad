#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "runtime/limits.hpp"
#include "runtime/settings.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sagas/engine/resilience/mock_options.hpp"
#include "sagas/engine/saga_settings.hpp"
#include "sim/plan/mistakes.hpp"
#include "sim/plan/trigger.hpp"

/// A plan is one run with nothing left to chance but what the seed decides while it runs (whose turn it is, how long a
/// message takes). A scenario and a seed give a plan (draw.hpp); a plan written as a scenario gives itself again, so
/// that the shrinker can take things away from it and hand people the file that is left.
namespace bv::sim {

/// Members by members. Here, because those two structs are used widely and compared
/// nowhere else; it doesn't compile any more if one of them gets another member.
bool operator==(const runtime::limits& a, const runtime::limits& b);
bool operator==(const sagas::mock_options& a, const sagas::mock_options& b);

/// 2030-01-01T00:00:00Z.
inline constexpr timestamp worlds_begin{1'893'456'000'000'000'000};
/// 2250-01-01T00:00:00Z. Timestamps overflow in 2262, which leaves room for a last outage and for timers.
inline constexpr timestamp worlds_end{8'835'955'200'000'000'000};

/// How long whatever is done undisturbed may take.
inline constexpr duration undisturbed_max = std::chrono::minutes{2};

/// A delay that is drawn anew each time, uniformly.
struct span {
  duration min{}, max{};
  friend bool operator==(const span&, const span&) = default;
};

enum class storage_tier {
  memory,  ///< the journal in memory: quick, bit-exact
  rocks    ///< the journal of production on real files: torn writes, real recovery
};

/// Two regions: "west" is the last nodes, and starts as the follower of the others, "east".
struct region_layout {
  static constexpr std::string_view east = "east", west = "west";
  std::uint16_t west_nodes = 0;                                              ///< 0: there are no regions
  span delay{std::chrono::milliseconds{30}, std::chrono::milliseconds{50}};  ///< of a message between the regions
  bool forward_writes = true;                                                ///< false: a follower rejects them
  std::uint32_t crash_percent = 0;  ///< of the durable steps of a role change, at which the node crashes
  friend bool operator==(const region_layout&, const region_layout&) = default;
};

struct topology {
  std::uint16_t nodes = 1;  ///< n1, n2 …
  std::uint16_t shards = 4;
  storage_tier tier = storage_tier::memory;
  std::uint16_t founders = 0;  ///< of a cluster; the other nodes wait until an operator lets them in. 0: all
  /// Nodes that vote on a shard: all nodes are one cluster. 0: each is a system of its own.
  std::uint16_t replicas = 0;
  duration lost_after = std::chrono::minutes{5};  ///< of a cluster: then others vote in a silent node's place
  /// Of a cluster: what one message holds of a log's entries; a larger entry goes alone.
  std::uint32_t message_bytes_max = 1U << 20;
  /// Of a cluster: batches that a shard's leader proposes before they are committed.
  std::uint32_t uncommitted_max = 1024;
  /// Little, and a short log comes to a follower in as many pieces as one of years does.
  std::uint32_t send_bytes_max = 8U << 20;
  region_layout regions = {};
  bool partial = false;  ///< of a cluster: a shard's log is on its voters only
  [[nodiscard]] bool clustered() const { return replicas > 0; }
  [[nodiscard]] bool has_regions() const { return regions.west_nodes > 0; }
  /// region_layout::east or region_layout::west.
  [[nodiscard]] std::string_view region_of(std::uint16_t node) const {
    return node + regions.west_nodes < nodes ? region_layout::east : region_layout::west;
  }
  [[nodiscard]] std::uint16_t bootstrap_nodes() const { return founders == 0 || founders > nodes ? nodes : founders; }
  /// The system that a node is part of, its cluster or itself alone: the number of its first node.
  [[nodiscard]] std::uint16_t system_of(std::uint16_t node) const { return clustered() ? std::uint16_t{0} : node; }
  friend bool operator==(const topology&, const topology&) = default;
};

/// What a message between two ends of a link meets. The ends: clients, nodes, the primary service.
struct link_conditions {
  span delay{std::chrono::microseconds{200}, std::chrono::milliseconds{2}};
  std::uint32_t loss_percent = 0;
  std::uint32_t duplicate_percent = 0;
  bool cut = false;
  friend bool operator==(const link_conditions&, const link_conditions&) = default;
};

/// A node's wall clock, against the world's.
struct clock_setting {
  duration ahead_by{};         ///< negative: behind
  std::int64_t drift_ppm = 0;  ///< microseconds that it gains in a second
  friend bool operator==(const clock_setting&, const clock_setting&) = default;
};

/// How a client deals with silence and with "try again".
struct patience {
  duration answer_within = std::chrono::seconds{2};  ///< then the same command id is sent again
  span pause{std::chrono::milliseconds{50}, std::chrono::milliseconds{500}};  ///< before it is
  std::uint32_t attempts_max = 50;
  friend bool operator==(const patience&, const patience&) = default;
};

/// One thing that a client does; it goes on when the thing is done.
struct ask_step {
  std::string entity;        ///< "cart/ada": type and id, in the default tenant
  std::string command;       ///< member of the contract's Command union
  std::string body = "{}";   ///< JSON
  std::uint32_t copies = 1;  ///< sent at the same time, all under one command id
  bool optional = false;     ///< goes on if it is refused; otherwise the client ends there
  friend bool operator==(const ask_step&, const ask_step&) = default;
};
struct view_step {
  std::string entity;
  bool stale = false;     ///< what the node has will do
  std::string keep = {};  ///< path of a field that later bodies of this client may name: "code" as {code}
  friend bool operator==(const view_step&, const view_step&) = default;
};
/// Looks again and again until a field of the state has one of some values.
struct await_step {
  std::string entity;
  std::string path;                 ///< of the field, "status" or "lines.0.sku"
  std::vector<std::string> values;  ///< as JSON has them, text without quotes
  duration within = std::chrono::seconds{60};
  bool required = false;  ///< the run fails if it does not come
  friend bool operator==(const await_step&, const await_step&) = default;
};
struct wait_step {
  duration time{};
  friend bool operator==(const wait_step&, const wait_step&) = default;
};
using client_step = std::variant<ask_step, view_step, await_step, wait_step>;

/// Somebody who talks to a node, one step after the other.
struct client_script {
  std::string name;        ///< unique; the principal of its commands unless `user` says otherwise
  std::string user;        ///< empty: as `name`. Two clients of one user are two devices
  duration start{};        ///< after the world's beginning
  std::uint16_t node = 0;  ///< number of the node that it talks to, from 0
  std::vector<client_step> steps;
  bool is_operator = false;  ///< runs the platform, as who sends a command past the network
  std::string roles = {};    ///< separated by spaces; an operator also has the role admin
  friend bool operator==(const client_script&, const client_script&) = default;
};

/// What happens to unsynced bytes when a node crashes.
enum class unsynced { lost, torn, kept, drawn };

struct crash_fault {
  duration down = std::chrono::seconds{1};
  unsynced in_flight = unsynced::drawn;
  friend bool operator==(const crash_fault&, const crash_fault&) = default;
};
/// The node is stopped as an operator does it, and then started again.
struct stop_fault {
  duration down = std::chrono::seconds{1};
  friend bool operator==(const stop_fault&, const stop_fault&) = default;
};
/// The node's actors get no turns; its disk and network go on.
struct pause_fault {
  duration lasts{};
  friend bool operator==(const pause_fault&, const pause_fault&) = default;
};
/// Writes fail; then there is room and the node restarts.
struct disk_full_fault {
  duration lasts{};
  friend bool operator==(const disk_full_fault&, const disk_full_fault&) = default;
};
/// One fsync fails.
struct disk_error_fault {
  duration restart_after = std::chrono::seconds{1};
  friend bool operator==(const disk_error_fault&, const disk_error_fault&) = default;
};
struct slow_disk_fault {
  duration lasts{};
  span write{};
  friend bool operator==(const slow_disk_fault&, const slow_disk_fault&) = default;
};
/// A byte of a committed batch flips; more than one replica can bear.
struct bit_rot_fault {
  friend bool operator==(const bit_rot_fault&, const bit_rot_fault&) = default;
};
struct clock_fault {
  clock_setting to{};
  friend bool operator==(const clock_fault&, const clock_fault&) = default;
};
/// Conditions of the link between two ends ("clients", "n1", "processor",
/// "others", a role), for a while. `one_way`: from `a` to `b` only.
struct link_fault {
  std::string a, b;
  bool one_way = false;
  link_conditions conditions;
  duration lasts{};
  friend bool operator==(const link_fault&, const link_fault&) = default;
};
struct processor_fault {
  sagas::mock_response behaviour{};
  span answer_after{};
  duration lasts{};
  friend bool operator==(const processor_fault&, const processor_fault&) = default;
};
/// An operator's or an outsider's command, sent once, past the network.
struct command_fault {
  ask_step what;
  friend bool operator==(const command_fault&, const command_fault&) = default;
};

/// Takes a backup on the node, and retries until that succeeds.
struct backup_fault {
  friend bool operator==(const backup_fault&, const backup_fault&) = default;
};
/// The node, or its whole cluster, loses its disks and continues from its latest backup.
struct restore_fault {
  duration down = std::chrono::seconds{1};
  friend bool operator==(const restore_fault&, const restore_fault&) = default;
};
/// Unlike other faults, an outage is not cut short by the end of the chaos phase: it extends that phase.
struct outage_fault {
  static constexpr std::string_view one_node = "node", all_nodes = "all_nodes", processor_name = "processor";
  std::string target{one_node};  ///< one of the above, or the name of a service or a region
  duration lasts = std::chrono::hours{1};
  bool hangs = false;  ///< a service ignores requests instead of failing them
  friend bool operator==(const outage_fault&, const outage_fault&) = default;
};

/// An operator runs `bv region COMMAND` on the node, after the earlier such commands have ended.
struct region_fault {
  enum class operation { promote, switch_over, rejoin };
  operation command = operation::promote;
  bool force = false;     ///< promote even if the primary accepts writes
  bool optional = false;  ///< one attempt; otherwise it is repeated until it has had its effect
  friend bool operator==(const region_fault&, const region_fault&) = default;
};

using fault_action = std::variant<crash_fault, pause_fault, disk_full_fault, disk_error_fault, slow_disk_fault,
                                  bit_rot_fault, clock_fault, link_fault, processor_fault, command_fault, stop_fault,
                                  backup_fault, restore_fault, outage_fault, region_fault, wrong_config_fault,
                                  old_directory_fault, missing_files_fault, wrong_clock_fault, second_copy_fault>;

struct fault {
  trigger when;
  std::uint16_t node = 0;  ///< number of the node that it strikes, if it strikes one; or a role (trigger.hpp)
  fault_action what;
  friend bool operator==(const fault&, const fault&) = default;
};

/// Something that is there when the clients begin, as a [[shelf]] with its goods. What it is, its kind says (playbook.hpp).
struct prop {
  std::string kind, name;
  std::vector<std::int64_t> numbers;
  friend bool operator==(const prop&, const prop&) = default;
};

/// Events of one aggregate type are not kept for ever.
struct short_log {
  std::string type;  ///< empty: all are
  duration keep = std::chrono::minutes{1}, way_back = std::chrono::seconds{10};
  duration rest = std::chrono::seconds{5};  ///< between two looks at what has come of age
  friend bool operator==(const short_log&, const short_log&) = default;
};

/// Under a steady workload, no key space may be much larger at `until` than at `from`. Both count from the clients' start.
struct growth_limit {
  duration from{}, until{};  ///< `until` 0: nothing is checked
  std::uint32_t percent_max = 5;
  std::uint32_t slack_bytes = 256;         ///< allowed in addition, for key spaces with few keys
  std::vector<std::string> may_grow = {};  ///< names of key spaces
  friend bool operator==(const growth_limit&, const growth_limit&) = default;
};

/// A scripted response of an external service. Responses with the same service, method, path and key form a sequence:
/// they are used in order, and the last one repeats.
struct service_response {
  std::string service;
  sagas::mock_response behaviour{};
  std::string body;               ///< of an approval
  std::string code = "declined";  ///< of a rejection
  span answer_after{};
  std::uint32_t times = 1;
  std::string method = {}, path = {};  ///< of the HTTP requests that it applies to; empty: any
  std::string key = {};                ///< the ID of the only call that it applies to; empty: any
  std::uint16_t status = 0;            ///< 0: 200, for an HTTP service
  std::vector<std::string> headers = {};
  std::string body_base64 = {};
  std::uint32_t fail_percent = 0;
  std::uint32_t lost_percent = 0;  ///< the request takes effect, and its first response is lost
  bool callback = false;           ///< an effect is followed by a call to the callback URL in the request
  span callback_after{};
  std::string callback_body = {};
  bool deduplicate = true, conflict_in_progress = false;  ///< those of a sequence's first response apply
  duration timeout{};                                     ///< the node's limits for an HTTP service; 0: the default
  std::uint32_t requests_per_second = 0;
  friend bool operator==(const service_response&, const service_response&) = default;
};

/// Events that are appended to an entity without a command.
struct stored_events {
  std::string entity;
  std::vector<std::string> events;  ///< each a JSON object with one member of the contract's Event union
  std::uint64_t after_version = 0;  ///< they wait until the entity has this version
  duration at{};                    ///< and until this time; 0: they may be appended during setup
  friend bool operator==(const stored_events&, const stored_events&) = default;
};

/// What a saga gets in place of a query's own result. A query's results are used in order, and the last one repeats.
struct query_result {
  std::string query;
  std::string json = "{}";
  std::string code = {};  ///< of a rejection; empty: it succeeds
  friend bool operator==(const query_result&, const query_result&) = default;
};

/// Something that must be true of a state at the end.
struct expectation {
  std::string entity, path;
  std::vector<std::string> values;
  friend bool operator==(const expectation&, const expectation&) = default;
};

/// A condition on the requests that took effect at a service.
struct call_expectation {
  static constexpr std::uint32_t no_max = 1'000'000'000;
  std::string service, method, path, body_contains;
  std::uint32_t min = 0, max = no_max;
  bool distinct = false;  ///< no two have the same method, path and body
  friend bool operator==(const call_expectation&, const call_expectation&) = default;
};

/// warm-up → chaos → heal → settle → check. Faults that are drawn strike during chaos; when it is over links, disks, clocks
/// and the processor are healed and crashed nodes come back.
struct phases {
  duration warm_up = std::chrono::seconds{1};
  duration chaos = std::chrono::seconds{60};
  duration settle_max = std::chrono::minutes{10};  ///< all must have come to rest by then
  /// Goes on this long after all is at rest: for what happens days later (expiry).
  duration linger{};
  bool skip_idle = true;  ///< in a phase of more than a day, idle nodes are suspended until their next timer
  /// Also in a chaos or linger phase of minutes, and during an outage timers may fire late (idle_skipper.hpp).
  bool skip_idle_eagerly = false;
  friend bool operator==(const phases&, const phases&) = default;
};

/// The invariants' names are those of checkers::all(); empty means all of them.
struct plan {
  domain_list hosted;  ///< by all nodes
  std::string scenario;
  std::uint64_t seed = 1;
  topology where;
  runtime::limits bounds;
  runtime::settings settings;  ///< of all nodes
  short_log ends;              ///< of all nodes
  bool shuffle_turns = true;
  span journal_write{std::chrono::microseconds{300}, std::chrono::milliseconds{3}};
  link_conditions network;
  std::vector<clock_setting> clocks;  ///< by node; missing ones are exact
  bv::sagas::mock_options processor;
  std::vector<service_response> responses;
  patience clients_patience;
  std::vector<prop> props;
  std::vector<client_script> clients;
  std::vector<fault> faults;
  phases time;
  std::vector<expectation> expectations;
  std::vector<call_expectation> call_expectations;
  std::vector<std::string> invariants;
  std::uint64_t steps_max = 20'000'000;  ///< turns and events; beyond it the run has failed (`runaway`)
  std::string start = {};  ///< RFC 3339: the time after the setup phase; empty: shortly after worlds_begin
  bool reactions = true;   ///< false: no reactions, deliveries or schedules run
  std::vector<stored_events> history = {};
  std::vector<query_result> query_results = {};
  std::uint32_t trace_percent = 0;  ///< of the clients' commands; 0: they have no traceparent
  bool link_streams = false;      ///< each link has its own random stream, so a message changes no other link's delays
  bool strict = false;            ///< what is otherwise a warning violates its invariant
  bool supervise_clocks = false;  ///< a wrong_clock_fault implies it
  bv::sagas::saga_settings saga_options = {};  ///< of all nodes
  growth_limit growth = {};
  friend bool operator==(const plan&, const plan&) = default;
};

}  // namespace bv::sim
