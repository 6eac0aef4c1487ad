#include "runtime/replicas/shard_actor.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/overloaded.hpp"
#include "base/threads/nonblocking.hpp"
#include "runtime/replicas/facts_watch.hpp"

namespace bv::runtime {

shard_actor::shard_actor(caf::actor_config& config, storage::shard_id id, std::uint64_t seed, environment around)
    : inline_actor(config),
      id_(id),
      time_(around.time),
      types_(around.types),
      journal_(*around.store.log),
      flight_(around.flight),
      recoverers_(std::move(around.recoverers)),
      lots_(derive_seed(seed, "group")),
      beginning_(std::move(around.beginning)) {
  if (around.cluster) {
    member_.emplace(id, derive_seed(seed, "requests"), *around.cluster,
                    shard_member::environment{.store = around.store,
                                              .host = *this,
                                              .time = around.time,
                                              .types = around.types,
                                              .measured = around.measured,
                                              .standing = *around.standing,
                                              .entities = around.entities,
                                              .bounds = around.bounds,
                                              .notes = around.notes,
                                              .flight = around.flight,
                                              .tracing = around.tracing});
    requests_.emplace(request_slices<member_request>::environment{
        .slice = around.bounds.request_slice,
        .now = [this] { return std::chrono::duration_cast<duration>(clock().now().time_since_epoch()); },
        .handle = [this](member_request& waiting) { serve(waiting); },
        .post = [this](std::function<void()> action) { post(std::move(action)); }});
  } else {
    alone_.emplace(*around.store.log, id);
  }
  auto& own_log = member_ ? member_->log() : *alone_;
  shard_.emplace(id, seed,
                 shard::environment{.store = around.store,
                                    .log = around.mirrored != nullptr ? *around.mirrored : own_log,
                                    .time = around.time,
                                    .types = around.types,
                                    .entities = around.entities,
                                    .known = around.known,
                                    .host = *this,
                                    .committed = around.committed,
                                    .measured = around.measured,
                                    .bounds = around.bounds,
                                    .notes = around.notes,
                                    .flight = around.flight,
                                    .tracing = around.tracing,
                                    .shards = around.shards,
                                    .order = around.order,
                                    .own = around.own});
  if (member_) member_->attach(*shard_);
}

/// CAF tries the handlers in their order, so the frequent messages come first.
caf::behavior shard_actor::make_behavior() { return member_ ? member_behavior() : lone_behavior(); }

caf::behavior shard_actor::lone_behavior() {
  return {
      [this](admitted_command& command) {
        shard_->deliver(std::move(command));
        journal_.expect(-1);
      },
      [](companion_response& response) { response.deliver(); },
      [](const seal_batch& mail) { mail.action(); },
      [this](const batch_durable& mail) { shard_->on_durable(mail.index); },
      [](const run_action& mail) { mail.action(); },
      [this](admitted_view& view) { shard_->deliver(std::move(view)); },
      [this](start_shard& mail) { mail.started(shard_->start()); },
      [this](const journal_failed& mail) { shard_->on_failed(mail.why); },
      [](const log_corrupted&) {},
      [this](recovery_done& mail) { on_recovered(mail); },
      [this](const shard_task& mail) { mail.run(*shard_); },
      [this](stop_shard& mail) { shard_->stop(std::move(mail.stopped)); },
      [this](const fence_shard& mail) { shard_->fence(mail.why); },
  };
}

caf::behavior shard_actor::member_behavior() {
  auto& replica = member_->replica();
  return {
      [this](peer_frame& mail) { on_frame(mail); },
      [this](admitted_command& command) {
        requests_->add(std::move(command));
        journal_.expect(-1);
      },
      [&replica](const batch_durable& mail) { replica.on_durable(mail.index); },
      [](companion_response& response) { response.deliver(); },
      [](const seal_batch& mail) { mail.action(); },
      [](const run_action& mail) { mail.action(); },
      [this](admitted_view& view) { requests_->add(std::move(view)); },
      [this](const group_tick&) { member_->on_timer(); },
      [this, &replica](start_shard& mail) { replica.start(beginning_, std::move(mail.started)); },
      [&replica](const journal_failed& mail) { replica.on_journal_failed(mail.why); },
      [&replica](const log_corrupted& mail) { replica.on_corruption(mail.index, mail.why); },
      [this](recovery_done& mail) { on_recovered(mail); },
      [this](const shard_task& mail) { mail.run(*shard_); },
      [this](stop_shard& mail) {
        requests_->flush();
        member_->stop(std::move(mail.stopped));
      },
      [this](level_shard& mail) { member_->level(mail.at_most_ms, std::move(mail.done)); },
      [this](const facts_level& mail) { member_->on_facts_level(mail.told); },
      [this](const peer_link& mail) { member_->on_link(mail.peer, mail.up); },
      [this](const peer_silent& mail) { member_->on_silence(mail.peer, mail.silent_ms); },
      [this](const members_changed& mail) { member_->on_members(*mail.now); },
      [this](const fence_shard& mail) { shard_->fence(mail.why); },
  };
}

void shard_actor::on_frame(peer_frame& mail) {
  if (is_request(mail.content)) return requests_->add(std::move(mail));
  member_->on_frame(mail.from, std::move(mail.content), mail.in_heartbeat);
}

void shard_actor::serve(member_request& waiting) {
  const auto serve_forwarded = [this](peer_frame& frame) {
    const auto waited_ms = std::max<std::int64_t>(0, (time_.now() - frame.arrived) / std::chrono::milliseconds{1});
    auto* const command = std::get_if<frames::ask>(&frame.content);
    auto& remaining_ms = command ? command->remaining_ms : std::get<frames::look>(frame.content).remaining_ms;
    remaining_ms -= static_cast<std::uint32_t>(std::min<std::int64_t>(remaining_ms, waited_ms));
    member_->on_frame(frame.from, std::move(frame.content));
  };
  std::visit(overloaded{serve_forwarded, [](run_action& work) { work.action(); },
                        [this](auto& local) { member_->deliver(std::move(local)); }},
             waiting);
}

void shard_actor::run_in_slice(std::function<void(bool was_postponed)> work) {
  if (!requests_) return work(false);
  requests_->add(run_action{std::bind_front(std::move(work), requests_->is_used_up())});
}

namespace {

class actor_door final : public shard_door {
 public:
  explicit actor_door(caf::weak_actor_ptr to) : to_(std::move(to)) {}
  void post(std::function<void()> action) const override {
    if (const auto there = caf::actor_cast<caf::actor>(to_)) caf::anon_send(there, run_action{std::move(action)});
  }
  void post_response(companion_response&& response) const override {
    if (const auto there = caf::actor_cast<caf::actor>(to_)) caf::anon_send(there, std::move(response));
  }

 private:
  const caf::weak_actor_ptr to_;
};

}  // namespace

std::shared_ptr<const shard_door> shard_actor::door() {
  if (!door_) door_ = std::make_shared<actor_door>(caf::actor_cast<caf::weak_actor_ptr>(this));
  return door_;
}

void shard_actor::post(std::function<void()> action) {
  caf::anon_send(caf::actor_cast<caf::actor>(this), run_action{std::move(action)});
}

/// An I/O thread seals the batch itself, unless executors are at work and may add to it.
void shard_actor::post_seal(std::function<void()> action, bool is_awaited) {
  auto self = caf::actor_cast<caf::actor>(this);
  if (executors_ == nullptr || (!may_block() && !executors_->are_busy()))
    return caf::anon_send(self, seal_batch{std::move(action)});
  executors_->send(std::move(self), caf::make_message(seal_batch{std::move(action)}),
                   is_awaited ? job_class::awaited_seal : job_class::seal);
}

/// The node's clock without its backward steps, which would lengthen every pending delay. Forward steps count, so that
/// durable timers fire soon after one. An action that waits for a time on the node's clock must check that clock again.
timestamp shard_actor::delay_time() {
  constexpr duration step_min = std::chrono::milliseconds{100};  // less is drift, or the time between the two readings
  const auto now = time_.now();
  const auto offset = duration{now.ns} - std::chrono::duration_cast<duration>(clock().now().time_since_epoch());
  const auto previous = std::exchange(clock_offset_, offset);
  if (offset + step_min < previous && !mutated("delays-follow-clock-back")) clock_set_back_ += previous - offset;
  return now + clock_set_back_;
}

void shard_actor::post_after(duration delay, std::function<void()> action) {
  const auto due = delay_time() + delay;
  later_.add(due, std::move(action));
  if (!armed_ || due < *armed_) arm(due);
}

void shard_actor::post_alarm(duration delay, std::function<void()> action, std::weak_ptr<const bool> wanted) {
  const auto due = delay_time() + delay;
  later_.add(due, std::move(action), std::move(wanted));
  if (!armed_ || due < *armed_) arm(due);
}

void shard_actor::arm(timestamp due) {
  armed_ = due;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), std::max(due - delay_time(), duration::zero()),
                         run_action{[this, due] {
                           // One that was armed for later comes too, and finds an earlier one armed.
                           if (armed_ == due) ring();
                         }});
}

void shard_actor::ring() {
  armed_.reset();
  const auto now = delay_time();
  later_.run(now);
  // Not one by one: what is due in between comes a little late, together.
  if (const auto next = later_.next(); next && (!armed_ || *next < *armed_)) arm(std::max(*next, now + between_rings));
}

void shard_actor::recover(const entity_key& who, std::uint64_t tenure) {
  const auto type = types_.find(who.type());
  caf::anon_send(next_recoverer(),
                 recover_request{caf::actor_cast<caf::actor>(this), id_, who, tenure, type->second, time_.now()});
}

void shard_actor::on_recovered(recovery_done& mail) {
  auto& found = *mail.found;
  flight_.note(flight_kind::recovery, mail.asked, time_.now(), [&] {
    if (!found) return flight_subject{id_, mail.who.text() + ": " + found.error().code};
    return flight_subject{id_,
                          mail.who.text() + ": " + std::to_string(found->events_since_snapshot) + " events replayed",
                          found->snapshot_size_bytes + found->bytes_since_snapshot};
  });
  shard_->on_recovered(mail.who, mail.tenure, std::move(found));
}

void shard_actor::in_background(std::function<void()> work) {
  caf::anon_send(next_recoverer(), background_work{caf::actor_cast<caf::actor>(this), std::move(work)});
}

/// Not the node's clock, which may step.
std::uint64_t shard_actor::now_ms() {
  const auto since = clock().now().time_since_epoch();
  return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(since).count());
}

recovery_actor::recovery_actor(caf::actor_config& config, storage::store& store, const storage::batch_memory& memory,
                               const limits& bounds)
    : mailed_actor(config), store_(store), memory_(memory), bounds_(bounds) {}

caf::behavior recovery_actor::make_behavior() {
  return {
      [this](const recover_request& mail) {
        auto found = recover_entity(store_, mail.id, mail.who, *mail.type, bounds_, &memory_);
        caf::anon_send(mail.shard,
                       recovery_done{mail.who, mail.tenure,
                                     std::make_shared<result<recovered_entity>>(std::move(found)), mail.asked});
      },
      [](const background_work& mail) { mail.work(); },
  };
}

}  // namespace bv::runtime
