#include "runtime/region/control/operations.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/region/control/record.hpp"

namespace bv::runtime::region {
namespace {

std::string comma_list(const std::vector<std::string>& names) { return fmt::to_string(fmt::join(names, ", ")); }

duration lag_of(const standing& node) { return std::chrono::milliseconds{std::max<std::int64_t>(node.lag_ms, 0)}; }

bool is_ready_primary(const standing& node) { return node.role == role::primary && node.ready; }
bool is_ready_follower(const standing& node) { return node.ready && follow_state_of(node) == follow_state::following; }

/// Until the primary has committed its first record, the time of a cut is 0.
bool has_applied_cut(const standing& node) {
  return node.closed_ns > 0 || (!node.applied.empty() && !mutated("empty-cut-not-promotable"));
}

/// The first node of the current epoch that fits, or null.
const standing* find_current(const situation& now, bool (*fits)(const standing&)) {
  for (const auto* node : current_nodes(now))
    if (fits(*node)) return node;
  return nullptr;
}

/// A node of the follower, if a majority of its cluster is following. Otherwise null.
const standing* find_ready_follower(const situation& now) {
  const auto* const node = find_current(now, is_ready_follower);
  return node && is_majority(*node, members_lacking(*node, current_nodes(now), is_ready_follower)) ? node : nullptr;
}

tl::unexpected<error> wrong_role(const situation& now, std::string_view advice) {
  return failure(error_kind::conflict, "region_wrong_role",
                 fmt::format("this node's role is '{}': {}", name_of(now.self.role), advice));
}

tl::unexpected<error> majority_missing(const std::string& region, const std::vector<std::string>& lacking) {
  return failure(error_kind::unavailable, "no_majority",
                 fmt::format("a majority of region {} must be up; missing: {}", region, comma_list(lacking)));
}

bool is_follower_node(const standing& node) { return node.role == role::follower; }

result<void> check_promotable(const standing& follower, const std::vector<const standing*>& nodes) {
  BV_ASSERT(is_follower_node(follower), "only a follower can be promoted");
  if (const auto down = members_lacking(follower, nodes, is_follower_node); !is_majority(follower, down)) {
    auto missing = majority_missing(follower.region, down);
    missing.value().message += ". Start them; if they are lost, see \"Failover without a majority\" in regions.md";
    return missing;
  }
  if (is_majority(follower, members_lacking(follower, nodes, has_applied_cut))) return {};
  return failure(error_kind::unavailable, "region_not_following",
                 "a majority of the follower's nodes has no consistent copy of the primary's log yet");
}

problem find_promotion_obstacle(const situation& now) {
  const auto* const follower = find_current(now, is_follower_node);
  if (!follower)
    return {"region_not_following", "no node of the follower is linked; start its nodes, or rejoin a fenced region"};
  const auto checked = check_promotable(*follower, current_nodes(now));
  return checked ? problem{} : problem{checked.error().code, checked.error().message};
}

/// For a plan that makes the region of `node` a follower.
operation_plan with_copies_notice(operation_plan plan, const standing& node) {
  if (node.partial_copies)
    plan.steps.push_back(
        fmt::format("Each node of region {} then copies the shards that it lacks, and needs room for the whole log. "
                    "The region can be promoted again once a majority has finished.",
                    node.region));
  return plan;
}

result<operation_plan> plan_switch(const situation& now) {
  if (now.self.role == role::fenced) return wrong_role(now, "run `bv region rejoin` first");
  const auto* const primary = find_current(now, is_ready_primary);
  if (!primary)
    return failure(error_kind::unavailable, "region_node_down",
                   "no node of the primary is linked and ready; if that region is lost, use `bv region promote`");
  const auto nodes = current_nodes(now);
  if (const auto down = members_lacking(*primary, nodes, is_ready_primary); !down.empty())
    return failure(error_kind::unavailable, "region_node_down",
                   fmt::format("a switch must fence every member of region {}; start or remove: {}", primary->region,
                               comma_list(down)));
  const auto* const follower = find_ready_follower(now);
  if (!follower)
    return failure(error_kind::unavailable, "region_not_following",
                   "a majority of the follower's nodes must be linked and following; see `bv region status`");
  operation_plan plan{
      .kind = operation_kind::switch_over,
      .primary_region = follower->region,
      .lag = lag_of(*follower),
      .steps = {fmt::format("Region {} stops accepting writes.", primary->region),
                fmt::format("Region {} reads the rest of the log and becomes the primary.", follower->region),
                fmt::format("Region {} becomes the follower. Nothing is lost.", primary->region)}};
  return with_copies_notice(std::move(plan), *primary);
}

result<operation_plan> plan_promotion(const operation_request& request, const situation& now,
                                      std::span<const std::string_view> notices) {
  if (now.self.role == role::primary) return wrong_role(now, "its region is the primary already");
  if (now.self.role == role::fenced) return wrong_role(now, "only a follower can be promoted; run `bv region rejoin`");
  if (const auto* const primary = find_current(now, is_ready_primary); primary && !request.force)
    return failure(error_kind::conflict, "region_primary_alive",
                   fmt::format("{} is linked and accepts writes; {}", link_name(primary->node, primary->region),
                               follow_state_of(now.self) == follow_state::diverged
                                   ? "add --force to keep this region's history instead of its own"
                                   : "use `bv region switch`, or --force to accept a loss"));
  BV_TRY(check_promotable(now.self, current_nodes(now)));
  const timestamp cut{now.self.closed_ns};
  operation_plan plan{
      .kind = operation_kind::promote,
      .primary_region = now.self.region,
      .cut = cut,
      .lag = lag_of(now.self),
      .steps = {fmt::format("Region {} stops following and becomes the primary in a new epoch.", now.self.region),
                cut == timestamp{}
                    ? std::string("This node has no records yet, so all that the old primary committed may be lost.")
                    : fmt::format("What the old primary committed after about {} is lost.", to_rfc3339(cut))}};
  for (const auto notice : notices) plan.steps.emplace_back(notice);
  plan.steps.emplace_back("The old primary accepts writes until it hears of the promotion.");
  return plan;
}

result<operation_plan> plan_rejoin(const situation& now) {
  if (now.self.role != role::fenced || promotions_pending(now.state) == 0)
    return wrong_role(now, "only a former primary that has heard of the other region's promotion can rejoin");
  std::vector<const standing*> nodes{&now.self};
  for (const auto& other : now.peers)
    if (!other.silent) nodes.push_back(&other.standing);
  const auto down = members_lacking(now.self, nodes, [](const standing&) { return true; });
  if (!is_majority(now.self, down)) return majority_missing(now.self.region, down);
  BV_ASSIGN(const auto kept, kept_history(now.state));
  const auto cut = kept.at.cut.time;
  const auto& primary = now.state.record.back().region;
  operation_plan plan{.kind = operation_kind::rejoin,
                      .primary_region = primary,
                      .cut = cut,
                      .steps = {fmt::format("Each node exports the commands after {} to a file.", to_rfc3339(cut)),
                                "Mergeable commands, erasures and final revocations are queued for the primary.",
                                fmt::format("Each node removes them from its log and follows region {}.", primary)}};
  return with_copies_notice(std::move(plan), now.self);
}

result<operation_plan> plan_reseed(const situation& now) {
  if (now.self.role != role::follower) return wrong_role(now, "only a follower can be reseeded");
  const auto* const primary = find_current(now, is_ready_primary);
  if (!primary)
    return failure(error_kind::unavailable, "region_node_down",
                   "no node of the primary is linked and ready, so this node could not copy the log again");
  return operation_plan{
      .kind = operation_kind::reseed,
      .primary_region = primary->region,
      .steps = {"This node, and every diverged node of its region, sets its log aside.",
                fmt::format("They copy the whole log of region {} again.", primary->region),
                "What only this region has is no longer served. To keep it, run `bv region promote --force` instead."}};
}

/// The operation of the current epoch that has not ended, or null.
const operation* find_running(const stored& state, bool handover) {
  const auto& last = handover ? state.handover : state.rejoin;
  const bool running = last.id != 0 && last.state == operation_state::running && last.epoch == record_epoch(state);
  return running ? &last : nullptr;
}

/// An empty step: it is done.
struct waiting_step {
  std::string step = {}, detail = {};
};

waiting_step step_of_open_handover(const situation& now) {
  const auto nodes = current_nodes(now);
  const bool detached = std::ranges::any_of(nodes, &standing::detached);
  if (now.state.handover.kind == operation_kind::switch_over && !detached) {
    if (find_final_cut(now)) return {"catching_up", "The follower reads the rest of the log"};
    return {"fencing", "Every node of the primary stops accepting writes and restarts"};
  }
  if (now.self.role == role::follower && !has_promotable_cut(now, false))
    return {"catching_up", "A majority of the follower's nodes must have the same cut"};
  return {"deciding", "The follower's cluster commits the promotion"};
}

waiting_step step_of_rejoin(const situation& now, bool links_settled) {
  if (now.state.step != step::none) return {"restarting", "The node prepares its log for following"};
  if (now.self.role != role::follower) return {"catching_up", "The node collects what its cluster has committed"};
  if (const auto state = follow_state_of(now.self);
      state == follow_state::catching_up || state == follow_state::behind_retention)
    return {"catching_up", "The node reads the primary's log"};
  if (links_settled && !find_current(now, is_ready_primary)) return {};
  if (!is_ready_follower(now.self)) return {"connecting", "The node connects to the primary and to its siblings"};
  // A switch may follow at once.
  if (!find_ready_follower(now)) return {"connecting", "The other nodes of the region catch up"};
  return {};
}

waiting_step step_after_promotion(const situation& now, bool links_settled) {
  if (promoted_here(now.state)) {
    if (promotions_pending(now.state) > 0) return {"restarting", "The node restarts as a primary"};
    if (!now.self.ready) return {"electing", "The new primary's shards elect their leaders"};
    const bool other_is_up = !links_settled || std::ranges::any_of(now.peers, [&](const peer& other) {
      return other.standing.region != now.self.region && !other.silent;
    });
    if (now.state.record.back().planned && other_is_up && !find_ready_follower(now))
      return {"connecting", "The new primary accepts writes, and the old one becomes its follower"};
    return {};
  }
  if (!now.state.record.back().planned) return {};
  if (now.self.role == role::follower && !find_current(now, is_ready_primary))
    return {"electing", "The new primary restarts and elects its leaders"};
  return step_of_rejoin(now, links_settled);
}

node_status node_status_of(const standing& node, bool self, bool silent) {
  return {.name = link_name(node.node, node.region),
          .region = node.region,
          .role = node.role,
          .epoch = node.epoch,
          .self = self,
          .ready = node.ready && !silent,
          .silent = silent,
          .url = node.url,
          .follow_state = follow_state_of(node),
          .follow_problem = node.follow_problem,
          .source = node.source,
          .closed = timestamp{node.closed_ns},
          .lag = lag_of(node),
          .lag_known = node.role == role::follower && node.lag_ms >= 0 && !silent};
}

void add_missing_members(const situation& now, std::vector<node_status>& listed) {
  for (const auto* node : current_nodes(now))
    for (const auto& member : node->members)
      if (auto name = link_name(member, node->region); std::ranges::count(listed, name, &node_status::name) == 0)
        listed.push_back({.name = std::move(name),
                          .region = node->region,
                          .role = node->role,
                          .epoch = node->epoch,
                          .silent = true,
                          .missing = true});
}

std::string primary_region_of(const situation& now) {
  if (!now.state.record.empty()) return now.state.record.back().region;
  if (now.self.role != role::follower) return now.self.region;
  const auto other = std::ranges::find_if(now.peers, [](const peer& of) { return of.standing.role != role::follower; });
  return other == now.peers.end() ? std::string() : other->standing.region;
}

}  // namespace

bool cancels_handover(const operation_request& request, const stored& state) {
  return request.kind == operation_kind::promote && request.force && state.role == role::fenced &&
         promotions_pending(state) == 0;
}

result<operation_plan> plan_operation(const operation_request& request, const situation& now,
                                      std::span<const std::string_view> promotion_notices) {
  if (cancels_handover(request, now.state))
    return operation_plan{.kind = request.kind,
                          .primary_region = now.self.region,
                          .steps = {fmt::format("Region {} accepts writes again.", now.self.region),
                                    "If the other region has been promoted meanwhile, those writes will be lost."}};
  if (const auto* const running = find_running(now.state, is_handover(request.kind));
      running && running->kind == request.kind)
    return operation_plan{.id = running->id,
                          .kind = request.kind,
                          .primary_region = {},
                          .steps = {fmt::format("The operation that was started on {} continues.", running->node)}};
  // A promotion replaces a switch whose primary has failed.
  if (now.state.step != step::none || (handover_open(now.state) && request.kind != operation_kind::promote))
    return failure(error_kind::conflict, "region_busy", "another operation is running; see `bv region status`");
  switch (request.kind) {
    case operation_kind::switch_over: return plan_switch(now);
    case operation_kind::promote: return plan_promotion(request, now, promotion_notices);
    case operation_kind::rejoin: return plan_rejoin(now);
    case operation_kind::reseed: break;
  }
  return plan_reseed(now);
}

operation_status progress_of(const operation& started, const situation& now, bool links_settled) {
  operation_status shown{
      .id = started.id, .kind = started.kind, .state = started.state, .node = started.node, .failure = started.failure};
  if (started.state != operation_state::running) return shown;
  const bool current = started.epoch >= record_epoch(now.state);
  waiting_step waiting;
  if (is_handover(started.kind))
    waiting = current ? step_of_open_handover(now) : step_after_promotion(now, links_settled);
  else if (current)
    waiting = step_of_rejoin(now, links_settled);
  const auto following = follow_state_of(now.self);
  const bool stopped = following == follow_state::diverged || following == follow_state::failed;
  if (!is_handover(started.kind) && current && stopped && now.state.step == step::none) {
    shown.state = operation_state::failed;
    shown.failure = now.self.follow_problem;
  } else if (waiting.step.empty()) {
    shown.state = operation_state::done;
  } else {
    shown.step = std::move(waiting.step);
    shown.detail = std::move(waiting.detail);
  }
  return shown;
}

status status_of(const situation& now, std::vector<rejected_link> rejected, bool links_settled) {
  const auto& state = now.state;
  status shown{.deployment = state.deployment,
               .self = node_status_of(now.self, true, false),
               .primary_region = primary_region_of(now),
               .epoch = record_epoch(state),
               .rejected = std::move(rejected),
               .promotions = state.record};
  shown.primary_url = shown.primary_region == state.region ? now.self.url : state.other_url;
  for (auto& made : shown.promotions) made.encoded_cut.clear();
  shown.nodes.reserve(now.peers.size() + 1);
  shown.nodes.push_back(shown.self);
  for (const auto& other : now.peers) shown.nodes.push_back(node_status_of(other.standing, false, other.silent));
  add_missing_members(now, shown.nodes);
  std::ranges::sort(shown.nodes, {}, &node_status::name);
  const auto& newest = state.rejoin.id > state.handover.id ? state.rejoin : state.handover;
  if (newest.id != 0) shown.operation = progress_of(newest, now, links_settled);
  const bool changes_role =
      promotions_pending(state) > 0 || (state.handover.id != 0 && state.handover.state == operation_state::running);
  if (!changes_role) shown.promotion_obstacle = find_promotion_obstacle(now);
  if (state.last_rejoin.epoch != 0) shown.last_rejoin = state.last_rejoin;
  return shown;
}

}  // namespace bv::runtime::region
