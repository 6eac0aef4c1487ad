// What a fenced node and a follower do towards their next role.
#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "runtime/mirror/log_source.hpp"
#include "runtime/mirror/mirror.hpp"
#include "runtime/node/node.hpp"
#include "runtime/region/control/controller.hpp"
#include "runtime/region/control/decision.hpp"
#include "runtime/region/follow/log_exchange.hpp"
#include "storage/backup/epoch.hpp"

namespace bv::runtime::region {
namespace {

storage::term_number highest_term(storage::journal& journal, std::uint16_t shards) {
  storage::term_number highest;
  for (storage::shard_id shard{0}; shard.value < shards; shard = shard.next())
    highest = std::max(highest, storage::stored_term(journal, shard));
  return highest;
}

}  // namespace

bool controller::has_unused_log() const { return highest_term(env_.journal, env_.options.shards).value == 0; }

/// It was down while its region became the follower and then the primary again, so it is in an earlier cluster. A node
/// that started with an unused log is in a later one, such as that of a restore.
bool controller::missed_own_promotion() const {
  const auto& last = state_.record.back();
  return !started_unused_ && find_founder(last.charter, self_.node) && members().cluster != last.charter.cluster &&
         storage::epoch_of(highest_term(env_.journal, self_.shards)) < last.epoch;
}

void controller::act_as_fenced() {
  const bool replaced = promotions_pending(state_) > 0;
  if (replaced && promoted_here(state_)) return begin_rejoin({});
  if (const auto* const sibling = find_rejoined_sibling(now()); replaced && sibling) return begin_rejoin(sibling->seat);
  const bool switches = !replaced && state_.handover.kind == operation_kind::switch_over;
  const bool collects = replaced && !state_.caught_up && !followers_prevent_majority(now());
  if (switches ? attempt_.own_final_cut.empty() : collects) return catch_up();
  if (!rejoin_wanted(state_)) return;

  // A sibling cannot catch up once the majority has left.
  if (!rejoin_since_) rejoin_since_ = env_.uptime();
  const bool sibling_behind = std::ranges::any_of(seen_.accepted, [&](const peer& other) {
    return other.standing.region == self_.region && other.standing.role != role::follower && !other.standing.caught_up;
  });
  if (sibling_behind && env_.uptime() - *rejoin_since_ < patience) return;
  // The membership is read from the log during the start.
  if (exchanging_ || env_.uptime() >= linking_time)
    begin_rejoin(make_charter(members(), 1, role::follower, record_epoch(state_)));
}

void controller::catch_up() {
  if (request_in_flight_ || env_.uptime() < next_request_at_ || !self_.ready || !unfenced_members(now()).empty())
    return;
  request_in_flight_ = true;
  env_.main.source().close_cut(true, [this, post = env_.post, id = attempt_.id](result<mirror_cut> closed) {
    post([this, id, closed = std::move(closed)] {
      request_in_flight_ = false;
      next_request_at_ = env_.uptime() + busy_interval;
      if (!closed || id != state_.handover.id || restarting()) return;
      attempt_.own_final_cut = encode_cut(*closed);
      state_.caught_up = true;
      unsaved_ = true;
    });
  });
}

void controller::begin_rejoin(frames::charter seat) {
  BV_ASSERT(state_.role != role::primary && !state_.record.empty(), "a node rejoins without a promotion");
  state_.step = state_.role == role::follower ? step::follow : step::export_lost;
  state_.next_seat = std::move(seat);
  plan_restart("rejoining: region " + state_.record.back().region + " is the primary");
}

void controller::act_as_follower() {
  if (promotions_pending(state_) > 0) return take_up_promotion();
  // It was down while its region was the primary, so it is in an earlier local cluster.
  const auto* const sibling = find_rejoined_sibling(now());
  if (sibling && !state_.record.empty() && sibling->seat.cluster != members().cluster)
    return begin_rejoin(sibling->seat);
  if (handover_open(state_)) return drive_handover();
  detach(false);
  // The primary has withdrawn. A proposal that is committed already must not wait for the next handover.
  if (state_.handover.state == operation_state::done && state_.handover.epoch == state_.epoch && !attempt_.settled)
    submit(decision::abort{attempt_.id});
}

void controller::take_up_promotion() {
  BV_ASSERT(state_.role == role::follower && promotions_pending(state_) > 0, "there is no promotion to take up");
  const auto& last = state_.record.back();
  if (!exchanging_) return;
  // A node that is no founder, or a single node that has lost its data since, must not serve as the primary.
  const auto promoted_cut = decode_cut(last.encoded_cut);
  const bool takes_part = env_.cluster.members()
                              ? find_founder(last.charter, self_.node) != nullptr
                              : promoted_cut && contains(env_.main.mirrored()->applied(), promoted_cut->cut);
  // A log that was restored from a later backup would be truncated to the promotion's cut.
  const bool is_later = storage::epoch_of(highest_term(env_.journal, self_.shards)) >= last.epoch;
  if (takes_part && !is_later) {
    state_.step = step::promote;
    return plan_restart("region " + last.region + " is the primary from epoch " + std::to_string(last.epoch) + " on");
  }
  seen_.rejected.push_back({link_name(self_.node, self_.region),
                            {"region_mismatch", "region " + last.region +
                                                    " was promoted without this node's data; give it an empty or "
                                                    "restored data directory and starts_as = \"primary\""}});
}

void controller::drive_handover() {
  if (!exchanging_) return;
  const bool planned = state_.handover.kind == operation_kind::switch_over;
  if (const auto* const source = find_final_cut(now()); planned && source && !attempt_.final_cut)
    if (auto cut = decode_cut(source->final_cut)) attempt_.final_cut = *std::move(cut);
  const bool has_enough = !planned || (attempt_.final_cut && follow_state_of(self_) != follow_state::diverged &&
                                       contains(env_.main.mirrored()->applied(), attempt_.final_cut->cut));
  detach(has_enough);
  if (request_in_flight_ || env_.uptime() < next_request_at_) return;
  if (attempt_.detached_since && has_promotable_cut(now(), env_.uptime() - *attempt_.detached_since < patience)) {
    // The cut moves when a sibling has more.
    if (const auto proposal = propose(); proposal.cut == self_.applied)
      submit(decision::promote{attempt_.id, encode(proposal)});
  } else if (env_.uptime() - attempt_.since >= env_.options.handover_timeout) {
    submit(decision::abort{attempt_.id});
  }
}

void controller::detach(bool detached) {
  if (detached != detached_) env_.exchange.detach(detached);
  detached_ = detached;
  if (!detached) attempt_.detached_since.reset();
  if (detached && !attempt_.detached_since) attempt_.detached_since = env_.uptime();
}

promotion controller::propose() const {
  BV_ASSERT(detached_ && handover_open(state_), "a node proposes a cut while it still reads from the primary");
  auto at = env_.main.mirrored()->applied_with_cursors();
  // The cursors that came with the log may be a second old, and subscriptions would repeat that second.
  if (attempt_.final_cut) at.cursors = attempt_.final_cut->cursors;
  auto highest = highest_term(env_.journal, self_.shards);
  if (!state_.record.empty()) highest = std::max(highest, first_term(state_.record.back()));
  const auto epoch = storage::epoch_of(storage::term_after_restore(highest, env_.time.now()));
  BV_ASSERT(epoch > record_epoch(state_), "a proposal repeats an epoch");
  promotion proposal{.epoch = epoch,
                     .region = self_.region,
                     .planned = attempt_.final_cut.has_value(),
                     .at_ns = env_.time.now().ns,
                     .cut_ns = at.cut.time.ns,
                     .charter = make_charter(members(), self_.shards, role::primary, epoch),
                     .url = self_.url,
                     .encoded_cut = encode_cut(at)};
  proposal.cut.reserve(at.cut.last.size());
  for (const auto index : at.cut.last) proposal.cut.push_back(index.value);
  return proposal;
}

void controller::submit(const decision::command& cmd) {
  if (request_in_flight_ || env_.uptime() < next_request_at_ || !env_.cluster.ready()) return;
  request_in_flight_ = true;
  decision::submit(env_.cluster.entities(), cmd, env_.time.now() + decision_timeout,
                   [this, post = env_.post](result<decision::state> decided) {
                     post([this, decided = std::move(decided)] {
                       request_in_flight_ = false;
                       next_request_at_ = env_.uptime() + busy_interval;
                       if (decided && !restarting()) on_decision(*decided);
                     });
                   });
}

void controller::on_decision(const decision::state& decided) {
  if (promotion made; !decided.promotion.empty() && decode(decided.promotion, made)) {
    if (made.epoch <= record_epoch(state_)) return;
    append_promotion(state_, std::move(made));
    unsaved_ = true;
    return;
  }
  if (decided.aborted_through < state_.handover.id) return;
  attempt_.settled = true;
  if (!handover_open(state_)) return;
  const char* const reason = state_.handover.kind == operation_kind::switch_over && !attempt_.final_cut
                                 ? "not every member of the primary was fenced"
                                 : "a majority of the follower did not reach the same cut";
  state_.handover.state = operation_state::failed;
  state_.handover.failure = {"region_handover_aborted",
                             std::string(reason) + " within " +
                                 std::to_string(env_.options.handover_timeout / std::chrono::seconds{1}) +
                                 " s; the roles are unchanged"};
  unsaved_ = true;
  env_.notes({note_level::warning, "the handover is aborted: " + state_.handover.failure.message});
}

}  // namespace bv::runtime::region
