// A connector. Config files declare it, operators pause it and request replays, and nodes report its progress.
//
// Each report starts a new round, and so does each event that invalidates a delivery worker's plans. A report counts
// only in the round that its worker knows. If two nodes both believe that they lead, one must read the state again.
//
// A partition's position only advances, so a node that has lost the partition cannot move it back. Only an operator's
// seek can. It starts a new epoch, and positions of earlier epochs are ignored.
//
// A connector that leaves the config file is only marked as undeclared. It keeps its position, because during a
// rolling restart some nodes have it and others do not.
#include "protocols/connector/domain/contracts/connector.hpp"

#include <algorithm>
#include <charconv>

#include "protocols/connectors_aggregates.hpp"
#include "runtime/common/rolling_upgrade.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::connectors::connector {
namespace {

using decision = result<std::vector<event>>;

decision only_if(bool condition, event change) {
  return condition ? std::vector<event>{std::move(change)} : std::vector<event>{};
}

bool has_retries(const state& current) { return !current.live.retries.empty() || !current.replayed.retries.empty(); }

result<void> require_outgoing(const state& current) {
  if (current.declaration.direction == bv_connector_direction::outgoing) return {};
  return rejected("connector_incoming", "this connector is incoming; the broker has its records and its dead letters");
}

result<void> require_no_replay(const state& current) {
  if (!current.replay) return {};
  return rejected("replay_running", "another replay is running; wait for it to end, or cancel it");
}

result<void> require_dead_letters(const state& current, const std::vector<std::string>& ids) {
  const auto missing = std::ranges::find_if(ids, [&](const auto& id) { return !current.dead_letters.find(id); });
  if (missing == ids.end()) return {};
  return unknown("dead_letter_unknown", "there is no dead letter '" + *missing + "'", "ids");
}

result<void> check_cursor(const state& current, std::string_view text) {
  const auto live = runtime::parse_cursor(current.live.cursor);
  const auto parsed = live ? runtime::parse_cursor(text, live->offsets.size()) : runtime::parse_cursor(text);
  if (parsed) return {};
  return malformed("bad_cursor", parsed.error().message, "after");
}

decision on(const state& current, const pause&, const runtime::context&) { return only_if(!current.paused, paused{}); }

/// It also clears a problem, whose node may have left the cluster. A node that still has one reports it again.
decision on(const state& current, const resume&, const runtime::context&) {
  return only_if(current.paused || current.problem || has_retries(current), resumed{});
}

decision on(const state& current, const replay& cmd, const runtime::context& ctx) {
  BV_TRY(require_outgoing(current));
  const auto after = cmd.after.value_or("");
  if (after.empty() && cmd.since == timestamp{} && !cmd.from_beginning)
    return malformed("replay_unbounded", "specify where the replay starts: after, since or fromBeginning");
  if (cmd.before != timestamp{} && cmd.before <= cmd.since)
    return malformed("window_empty", "`before` has to be later than `since`", "before");
  if (cmd.since > ctx.now) return malformed("window_empty", "`since` must not be in the future", "since");
  if (!after.empty()) BV_TRY(check_cursor(current, after));
  BV_TRY(require_no_replay(current));
  return std::vector<event>{replay_started{{after, cmd.since, cmd.before}}};
}

decision on(const state& current, const cancel_replay&, const runtime::context&) {
  return only_if(current.replay.has_value(), replay_cancelled{});
}

decision on(const state& current, const replay_dead_letters& cmd, const runtime::context&) {
  BV_TRY(require_outgoing(current));
  const auto ids = cmd.ids.value_or(std::vector<std::string>{});
  BV_TRY(require_dead_letters(current, ids));
  BV_TRY(require_no_replay(current));
  return only_if(!current.dead_letters.empty(), replay_started{{.only_dead_letters = true, .ids = ids}});
}

decision on(const state& current, const discard_dead_letters& cmd, const runtime::context&) {
  BV_TRY(require_outgoing(current));
  auto ids = cmd.ids.value_or(std::vector<std::string>{});
  BV_TRY(require_dead_letters(current, ids));
  if (!cmd.ids)
    for (const auto& letter : current.dead_letters) ids.push_back(letter.id);
  return only_if(!ids.empty(), dead_letters_discarded{ids});
}

decision on(const state& current, const remove&, const runtime::context&) {
  if (current.undeclared_at == timestamp{})
    return rejected("connector_declared", "remove the connector from the config file of every node first");
  return std::vector<event>{removed{}};
}

decision on(const state& current, const declare& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (ctx.version == 0 || current.removed) return std::vector<event>{declared{cmd.declaration, cmd.start_at}};
  const bool changed = cmd.declaration != current.declaration || current.undeclared_at != timestamp{};
  const bool has_start =
      !current.live.cursor.empty() || current.declaration.direction == bv_connector_direction::outgoing;
  return only_if(changed && !cmd.only_if_new, declared{cmd.declaration, has_start ? current.start_at : cmd.start_at});
}

decision on(const state& current, const undeclare&, const runtime::context& ctx) {
  return only_if(current.undeclared_at == timestamp{}, undeclared{ctx.now});
}

decision on(const state& current, const report& cmd, const runtime::context&) {
  if (cmd.round != current.round) return rejected("report_stale", "the connector has changed; read it again");
  return std::vector<event>{progressed{cmd}};
}

decision on(const state&, const count& cmd, const runtime::context&) {
  return only_if(cmd.committed > 0 || cmd.dead_letters > 0, counted{cmd.committed, cmd.dead_letters});
}

decision on(const state& current, const set_problem& cmd, const runtime::context&) {
  return only_if(cmd.problem != current.problem, problem_changed{cmd.problem});
}

decision on(const state& current, const seek& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  const auto start = cmd.to == "oldest" ? partition_start::oldest
                     : cmd.to == "end"  ? partition_start::end
                                        : partition_start::offset;
  if (start == partition_start::offset && !cmd.partition)
    return malformed("partition_required", "name the partition that this offset belongs to", "partition");
  positions_moved change;
  for (const auto& known : current.partitions) {
    if (cmd.partition ? known.id != *cmd.partition : !known.stop) continue;
    partition moved{
        .id = known.id, .offset = known.offset, .start = start, .epoch = known.epoch + 1, .last_offset = -1};
    if (start == partition_start::offset) std::from_chars(cmd.to.data(), cmd.to.data() + cmd.to.size(), moved.offset);
    change.partitions.push_back(std::move(moved));
  }
  if (!change.partitions.empty()) return std::vector<event>{std::move(change)};
  return unknown("partition_unknown",
                 cmd.partition ? "the connector has no position in the partition '" + *cmd.partition + "'"
                 : current.partitions.empty() ? "the connector has no partitions; only incoming Kafka connectors seek"
                                              : "no partition is stopped; name the one to move",
                 "partition");
}

bool supersedes(const partition& reported, const partition& known) {
  if (reported.epoch != known.epoch) return false;
  if (known.start != partition_start::offset || reported.offset > known.offset) return true;
  return reported.offset == known.offset && !known.stop && (reported.stop || reported.last_offset > known.last_offset);
}

decision on(const state& current, const store_positions& cmd, const runtime::context& ctx) {
  BV_TRY(common::require_feature_level(ctx, runtime::level_after_0_3));
  positions_stored change;
  for (const auto& reported : cmd.partitions)
    if (const auto* const known = current.partitions.find(reported.id); !known || supersedes(reported, *known))
      change.partitions.push_back(reported);
  return only_if(!change.partitions.empty(), change);
}

void apply(state& current, const declared& change) {
  current.declaration = change.declaration;
  current.start_at = change.start_at;
  current.undeclared_at = {};
  current.removed = false;
  ++current.round;
}
void apply(state& current, const undeclared& change) {
  current.undeclared_at = change.at;
  current.problem.reset();
}
void apply(state& current, const paused&) { current.paused = true; }
void apply(state& current, const resumed&) {
  current.paused = false;
  current.problem.reset();
  if (!has_retries(current)) return;
  for (auto* const lane : {&current.live, &current.replayed})
    for (auto& waiting : lane->retries) {
      waiting.failures = 0;
      waiting.next_at = {};
    }
  ++current.round;
}
void apply(state& current, const replay_started& change) {
  current.replay = change.window;
  current.replayed = {};
  ++current.round;
}
void apply(state& current, const replay_cancelled&) {
  current.replay.reset();
  current.replayed = {};
  ++current.round;
}
void apply(state& current, const dead_letters_discarded& change) {
  for (const auto& id : change.ids) current.dead_letters.erase(id);
}
void apply(state& current, const removed&) { current = {.round = current.round + 1, .removed = true}; }
void apply(state& current, const progressed& change) {
  const auto& reported = change.report;
  current.live = reported.live;
  current.replayed = reported.replayed.value_or(progress{});
  if (!reported.replayed) current.replay.reset();
  for (const auto& id : reported.recovered) current.dead_letters.erase(id);
  for (const auto& letter : reported.dead_letters) current.dead_letters.put(letter);
  current.delivered += reported.delivered;
  current.failed += reported.failed;
  if (!reported.loss.empty()) current.last_loss = reported.loss;
  ++current.round;
}
void apply(state& current, const counted& change) {
  current.delivered += change.committed;
  current.failed += change.dead_letters;
}
void apply(state& current, const problem_changed& change) { current.problem = change.problem; }
void apply(state& current, const positions_moved& change) {
  for (const auto& moved : change.partitions) current.partitions.put(moved);
}
void apply(state& current, const positions_stored& change) {
  for (const auto& stored : change.partitions) current.partitions.put(stored);
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if ((ctx.version == 0 || current.removed) && !std::holds_alternative<declare>(cmd))
    return unknown("connector_unknown", "there is no connector " + std::string(ctx.self.id()));
  return std::visit([&](const auto& member) { return on(current, member, ctx); }, cmd);
}

void evolve(state& current, const event& change) {
  std::visit([&](const auto& member) { apply(current, member); }, change);
}

}  // namespace bv::connectors::connector

std::unique_ptr<bv::runtime::aggregate_type> bv::connectors::make_connector() {
  return std::make_unique<runtime::typed_aggregate<connector::contract>>();
}
