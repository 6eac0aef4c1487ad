#include "runtime/replicas/shard_member.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/overloaded.hpp"
#include "runtime/log/deployments.hpp"
#include "runtime/random.hpp"

namespace bv::runtime {
namespace {

error not_leader() {
  return {error_kind::unavailable, "not_leader", "this node does not lead the shard; nothing was done", {}, 100};
}

error starting() { return {error_kind::unavailable, "starting", "the node is starting; retry shortly", {}, 1000}; }

error stopping() {
  return {error_kind::unavailable, "stopping", "the node is stopping; retry with the same command id", {}, 1000};
}

error busy(int retry_after_ms) {
  return {
      error_kind::overloaded, "overloaded", "too many requests are in flight; nothing was done", {}, retry_after_ms};
}

}  // namespace

shard_member::shard_member(storage::shard_id shard, std::uint64_t seed, const cluster_place& place, environment around)
    : shard_(shard),
      place_(place),
      around_(std::move(around)),
      replica_(shard, place.self,
               {.store = around_.store,
                .host = around_.host,
                .peers = *this,
                .notes = around_.notes,
                .flight = around_.flight,
                .standing = around_.standing,
                .stamps = place.stamps,
                .integrity = place.integrity,
                .moved = [this] { tell_leader(); },
                .tell = [this](node_id to, const frames::content& what) { place_.links.send(to, shard_, what); },
                .on_peer_differs = [this](node_id peer) { peer_cursors_.revert(peer); },
                .try_hold = [this] { return try_hold(); },
                .on_applied =
                    [this](storage::log_index index) {
                      if (!is_fed()) place_.log.holdings().advance(shard_, index);
                    }},
               place.group),
      seats_(replica_reconciler::environment{
          .self = place_.self,
          .group = [this]() -> replication::raft_group& { return replica_.group(); },
          .permits = place_.permits,
          .settle = [this](std::uint32_t revision) { settle(revision); },
          .failed =
              [this](const error& why) {
                around_.notes({note_level::warning, "shard " + std::to_string(shard_.value) +
                                                        ": the membership change is postponed: " + describe(why)});
              },
          .reaches = [this](node_id peer) { return replica_.reaches(peer); }}),
      elsewhere_(
          place.self, mutated("request-numbers-start-over") ? 1 : random_source(seed).next(),
          {.time = around_.time,
           .measured = around_.measured,
           .flight = around_.flight,
           .send = [this](node_id to, const frames::content& what) { return place_.links.send(to, shard_, what); },
           .by_clock_of = [this](node_id to, timestamp moment) { return place_.links.by_clock_of(to, moment); },
           .serve_here = [this](request_forwarder::request what) { serve(std::move(what)); },
           .tracing = around_.tracing,
           .election_timeout = std::chrono::milliseconds{place.group.consensus.election_timeout_ms}}),
      level_(shard, random_source(seed).next(), {.ask = [this](std::uint64_t number) { ask_for_end(number); }}) {}

void shard_member::attach(shard& served) {
  served_ = &served;
  replica_.attach(served);
  tell_leader();
}

void shard_member::tell_leader() {
  const auto leader = replica_.serving() ? place_.self : replica_.leader();
  const bool can_be_asked = leader == place_.self ? replica_.serving() : replica_.reaches(leader);
  elsewhere_.on_leader(can_be_asked ? leader : node_id{});
  place_.log.holdings().set_leader(shard_, leader == place_.self && !can_be_asked ? node_id{} : leader);
  const auto since = elsewhere_.leaderless_since();
  around_.standing.leaderless_since.store(since.value_or(timestamp{}).ns, std::memory_order_relaxed);
}

/// After a long turn, the followers' responses are behind the first tick in the mailbox. Raft must see them first, or
/// the leader would step down for lack of a quorum.
void shard_member::on_timer() {
  if (late_tick_posted_) return;
  if (!around_.standing.standby.is_late()) return tick(true);
  late_tick_posted_ = true;
  around_.host.post([this] {
    late_tick_posted_ = false;
    tick(false);
  });
}

void shard_member::tick(bool in_heartbeat) {
  around_.standing.standby.on_tick_handled();
  in_heartbeat_ = in_heartbeat;
  replica_.tick(place_.links.features().speaks(feature::resting_groups));
  in_heartbeat_ = false;
  seats_.tick(replica_.serving(), around_.host.now_ms());
  replica_.on_changing(seats_.changing());
  if (elsewhere_.any()) elsewhere_.tick();
  tick_feed();
  if (replica_.joining() && !is_fed()) help_newcomer();
  level_.go_on(around_.host.now_ms(), applied());
  withdraw_if_quarantined();
  remind_leader();
  check_clock();
  if (stopping_) go_on_stopping();
  const bool busy = elsewhere_.any() || level_.any() || seats_.changing() || replica_.joining() || stopping_;
  const bool rests = is_fed() ? replica_.is_empty() && feed_.is_steady() : replica_.rests();
  around_.standing.resting.store(rests && clock_trusted_ && !busy, std::memory_order_relaxed);
}

void shard_member::on_link(node_id peer, bool up) {
  told_able_at_ms_.erase(peer);
  if (up) check_clock();
  const bool expects_notice = place_.links.features().own() >= level_of(feature::lead_notice) &&
                              place_.links.understands(peer, feature::lead_notice);
  replica_.on_link(peer, up, !expects_notice);
  elsewhere_.on_link(peer, up);
  if (!up) on_source_lost(peer);
  tell_leader();
}

void shard_member::on_members(const membership::view& now) {
  auto wished = seats_of(now.state, shard_);
  if (!wished) return;
  replica_.prefer(wished->voters.empty() ? node_id{} : node_id{wished->voters.front()});
  // Until the log says something, the group is as it was founded.
  if (now.version > 0) seats_.on_wish(*std::move(wished));
  if (now.version > 0 || now.state.partial) note_placement(now.state);
  expect_ticks();
}

void shard_member::settle(std::uint32_t revision) {
  around_.entities.ask({.entity = members::key(),
                        .command = members::contract::encode(members::command(members::settle{shard_.value, revision})),
                        .command_id = {},
                        .from = {.source = origin::node},
                        .deadline = {},
                        .expected_version = {}},
                       [](const result<receipt>&) {});
}

// --- Requests of this node ---------------------------------------------------------------------------------------

void shard_member::deliver(request_forwarder::request what) {
  if (stopping_) return elsewhere_.refuse(std::move(what), stopping());
  if (const auto* const view = std::get_if<admitted_view>(&what); view && view->request.wanted == consistency::stale) {
    // Before that it would show what this node itself knows to be over.
    if (!replica_.level_once()) return elsewhere_.refuse(std::move(what), starting());
    if (is_fed()) return view_elsewhere(std::get<admitted_view>(std::move(what)));
    return serve(std::move(what));
  }
  auto* const command = std::get_if<admitted_command>(&what);
  if (command)
    if (const auto known = place_.links.features().check_id(command->request.entity.id()); !known)
      return elsewhere_.refuse(std::move(what), known.error());
  if (replica_.serving()) return serve(std::move(what));
  if (command && mutated("own-call-outlives-tenure")) command->own_tenure.reset();
  if (command && command->own_tenure) {
    around_.measured.in_flight.add(-1);  // its sender ends with the tenure, and the next leader repeats the call
    return;
  }
  expect_ticks();
  elsewhere_.deliver(std::move(what));
}

void shard_member::serve(request_forwarder::request what) {
  if (auto* const command = std::get_if<admitted_command>(&what)) announce_when_committed(*command);
  std::visit([this](auto& one) { served_->deliver(std::move(one)); }, what);
}

// --- Frames ------------------------------------------------------------------------------------------------------

void shard_member::send(replication::message what) {
  const node_id to{what.receiver};
  replica_.publish_term();
  if (const auto* const append = std::get_if<replication::append_request>(&what.body)) {
    place_.stamps.set_commit_index(shard_, storage::log_index{append->committed});
    around_.standing.standby.on_sent(to, *append);
  }
  if (std::holds_alternative<replication::mend_request>(what.body) &&
      !place_.links.understands(to, feature::log_mending))
    return;
  if (in_heartbeat_ && fits_a_heartbeat(what.body))
    place_.links.send_in_heartbeat(to, shard_, std::move(what.body));
  else
    place_.links.send(to, shard_, std::move(what.body));
}

void shard_member::on_frame(node_id from, frames::content what, bool in_heartbeat) {
  in_heartbeat_ = in_heartbeat;
  std::visit([&](auto& one) { on_content(from, std::move(one)); }, what);
  in_heartbeat_ = false;
}

void shard_member::on_content(node_id from, replication::body what) {
  const bool is_heartbeat = in_heartbeat_ && std::holds_alternative<replication::append_request>(what);
  if (is_fed() && std::holds_alternative<replication::append_request>(what)) {
    drop_question_.reset();
    expect_ticks();
  }
  if (const auto* const batches = std::get_if<replication::mend_answer>(&what)) place_.fetcher.receive(*batches);
  replica_.receive({shard_.value, from.value, place_.self.value, std::move(what)});
  announce_commit(from);
  if (is_heartbeat) return tick(true);  // the heartbeat_timer leaves its own out
  if (is_fed()) update_holding();
  if (level_.any()) level_.go_on(around_.host.now_ms(), applied());
}

result<void> shard_member::admit(const entity_key& who) {
  // The sender has the type. A permanent rejection would make sagas compensate during a rolling deployment.
  if (!around_.types.contains(who.type()))
    return failure(error{error_kind::unavailable, "definitions_differ",
                         "the node that leads this shard has no aggregate type '" + std::string(who.type()) +
                             "'; give all nodes the same program, Lua files and handlers",
                         "shard " + std::to_string(shard_.value), 1000});
  if (!replica_.serving() || stopping_ || place_.integrity.is_quarantined()) return failure(not_leader());
  if (around_.measured.in_flight.add(1) <= around_.bounds.in_flight_per_shard_max) return {};
  around_.measured.in_flight.add(-1);
  around_.measured.commands_overloaded.add();
  return failure(busy(around_.bounds.overloaded_retry_after_ms));
}

void shard_member::on_content(node_id from, frames::ask what) {
  const auto number = what.number;
  const auto now = around_.time.now();
  const auto taken_in =
      what.taken_in_ns != 0 ? timestamp{what.taken_in_ns} : now - std::chrono::milliseconds{what.waited_ms};
  auto asked = from_frame(std::move(what), now);
  const auto admitted = asked ? admit(asked->entity) : failure(asked.error());
  if (!admitted) return answer(from, number, to_frame(result<receipt>(failure(admitted.error()))));
  serve(admitted_command{
      .request = *std::move(asked),
      .answer = [this, from, number](result<receipt> said) { answer(from, number, to_frame(std::move(said))); },
      .admitted = now,
      .taken_in = taken_in,
      .forwarded = true});
}

void shard_member::on_content(node_id from, frames::look what) {
  const auto number = what.number;
  const auto now = around_.time.now();
  auto entity = entity_key::parse(what.entity);
  const auto admitted = entity ? admit(*entity) : failure(entity.error());
  if (!admitted) return answer(from, number, to_frame(result<entity_view>(failure(admitted.error()))));
  served_->deliver(
      admitted_view{{.entity = *std::move(entity),
                     .deadline = now + std::chrono::milliseconds{what.remaining_ms},
                     .at_least = what.at_least,
                     .when_finished = what.when_finished},
                    [this, from, number](result<entity_view> said) { answer(from, number, to_frame(std::move(said))); },
                    now});
}

void shard_member::on_content(node_id from, frames::answer what) { elsewhere_.on_answer(from, std::move(what)); }

void shard_member::on_content(node_id from, frames::cursor what) {
  const bool is_offset = !what.subscription.starts_with(deployment_cursor_prefix);
  // From who led before, and late: what is done here is further.
  if (replica_.serving() && is_offset) return;
  peer_cursors_.advance(what.subscription, storage::event_offset{what.offset}, is_offset ? from : node_id{});
}

// --- How far the shard is -----------------------------------------------------------------------------------------

void shard_member::level(std::uint64_t at_most_ms, level_handler done) {
  if (const auto usable = place_.integrity.check(); !usable) return done(failure(usable.error()));
  expect_ticks();
  const auto now_ms = around_.host.now_ms();
  level_.wait(now_ms, now_ms + at_most_ms, std::move(done));
}

void shard_member::on_facts_level(const std::vector<node_id>& told) {
  check_clock();
  replica_.on_facts_level();
  if (stopping_) return;
  for (const auto peer : told) {
    tell_whether_able(peer, true);
    told_able_at_ms_[peer] = around_.host.now_ms();
  }
}

/// A full queue may have rejected the notice. A leader of an earlier release also forgets it whenever it reconnects,
/// which this node does not see.
void shard_member::remind_leader() {
  if (stopping_ || !replica_.is_preferred()) return;
  const auto told = told_able_at_ms_.find(replica_.leader());
  const auto now_ms = around_.host.now_ms();
  if (told == told_able_at_ms_.end() || now_ms < told->second + between_reminders_ms) return;
  told->second = now_ms;
  tell_whether_able(told->first, true);
}

void shard_member::withdraw_if_quarantined() {
  const auto usable = place_.integrity.check();
  if (usable) return;
  level_.fail_all(usable.error());
  for (const auto& [peer, told_at_ms] : std::exchange(told_able_at_ms_, {})) tell_whether_able(peer, false);
}

void shard_member::ask_for_end(std::uint64_t number) {
  if (replica_.knows_end())
    replica_.group().read_barrier([this, number](const result<storage::log_index>& sure) {
      if (sure) around_.host.post([this, number, end = *sure] { on_end(number, end); });
    });
  else if (replica_.leader().value > 0)
    place_.links.send(replica_.leader(), shard_, frames::ask_end{number});
}

void shard_member::on_end(std::uint64_t number, storage::log_index committed) {
  level_.on_end(number, committed);
  level_.go_on(around_.host.now_ms(), applied());
}

void shard_member::answer(node_id to, std::uint64_t number, frames::outcome outcome) {
  place_.links.send(to, shard_, frames::answer{number, replica_.leader().value, std::move(outcome)});
}

// --- The end -----------------------------------------------------------------------------------------------------

void shard_member::stop(std::function<void()> stopped) {
  expect_ticks();
  stopping_ = true;
  stopped_ = std::move(stopped);
  stop_until_ms_ =
      around_.host.now_ms() + std::max(stop_ms_max, 2 * std::uint64_t{place_.group.consensus.election_timeout_ms});
  for (const auto& one : replica_.status().members.servers) tell_whether_able(node_id{one.id}, false);
  if (const auto heir = replica_.heir(); heir.value > 0) replica_.hand_over(heir);
  go_on_stopping();
}

void shard_member::tell_whether_able(node_id to, bool able) {
  if (to == place_.self || !place_.links.understands(to, feature::lead_notice)) return;
  place_.links.send(to, shard_, frames::lead_notice{!clock_skewed_ && !place_.integrity.is_quarantined() && able});
}

void shard_member::go_on_stopping() {
  if (!stopped_) return;
  const bool patient = around_.host.now_ms() < stop_until_ms_;
  if (patient && (elsewhere_.any() || replica_.handing_over())) return;
  elsewhere_.fail_all(stopping());
  level_.fail_all(stopping());
  served_->stop(std::exchange(stopped_, nullptr));
}

}  // namespace bv::runtime
