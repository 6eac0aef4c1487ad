#include "runtime/log/subscription_runner.hpp"

#include <algorithm>
#include <utility>

#include "base/backoff.hpp"
#include "base/mutation.hpp"

namespace bv::runtime {

subscription_runner::subscription_runner(caf::actor_config& config, std::shared_ptr<event_handler> handler,
                                         const limits& bounds, deployments deployed, gateway& entities,
                                         subscription_metrics& measured, storage::cursor_writer& cursors,
                                         handler_host host)
    : yielding_actor(config),
      handler_(std::move(handler)),
      wanted_(handler_->interests()),
      bounds_(bounds),
      deployed_(std::move(deployed)),
      log_store_(deployed_.journal),
      cursors_(cursors),
      log_(deployed_.log),
      entities_(entities),
      measured_(measured),
      notes_(deployed_.notes),
      tell_(deployed_.broadcast),
      host_(std::move(host)) {}

caf::behavior subscription_runner::make_behavior() {
  for (std::uint16_t i = 0; i < log_.shard_count(); ++i) {
    shards_.push_back({.id = storage::shard_id{i}, .events = event_window(handler_->rules())});
  }
  // A weak reference, because this actor owns the handler.
  host_.schedule = [address = address()](duration delay, std::function<void()> action) {
    const auto self = caf::actor_cast<caf::actor>(address);
    if (!self) return;
    if (delay > duration::zero()) return caf::delayed_anon_send(self, delay, run_action{std::move(action)});
    caf::anon_send(self, run_action{std::move(action)});
  };
  handler_->attach(host_);
  waker_.emplace(
      log_, caf::actor_cast<caf::actor>(this), wanted_, duration::zero(), [this] { step(); }, measured_.progress);
  if (begins_at_append_) follow_appends();
  return {[](const run_action& mail) { mail.action(); }};
}

/// The next leader may run a version that wants more kinds, and must not get the events that this one was dormant for.
void subscription_runner::on_exit() {
  following_appends_.reset();
  waker_.reset();
  if (fail_state().compare(caf::make_error(caf::exit_reason::kill)) == 0) return;  // stands for a crash
  telling_ = true;
  for (auto& shard : shards_) store_cursor(shard, measured_.progress->position(shard.id));
  if (tell_) tell_cursors();
}

/// The journal expects the handler's commands until the step has run, so that they can share an fsync with the event.
void subscription_runner::follow_appends() {
  following_appends_ = log_.follow_appended(
      [this, weak = address(), kinds = event_kinds::of(wanted_)](storage::shard_id shard, const event_kinds& grown) {
        if (!grown.may_share(kinds)) return;
        const auto self = caf::actor_cast<caf::actor>(weak);
        if (!self) return;
        waker_->mark(shard);
        if (append_mailed_.exchange(true)) return;
        log_store_.expect(+1);
        caf::anon_send(self, run_action{[this] {
                         append_mailed_ = false;
                         step();
                         log_store_.expect(-1);
                       }});
      });
}

void subscription_runner::step() {
  for (auto& shard : shards_)
    if (waker_->is_marked(shard.id) && !step(shard)) return;
}

/// False if the log can't be read now: all is tried again later.
bool subscription_runner::step(followed_shard& of) {
  const auto stepped = read_and_hand_over(of);
  if (stepped) return true;
  waker_->mark(of.id);
  notes_({note_level::error,
          "the subscription " + handler_->name() + " can't read the log: " + describe(stepped.error())});
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), longest_pause, run_action{[this] { step(); }});
  return false;
}

/// What is in the journal is what this node dealt with, or heard of another that did.
result<void> subscription_runner::take_over(followed_shard& of) {
  BV_ASSIGN(of.history, deployed_.history_of(*handler_, of.id));
  BV_ASSIGN(of.told, log_store_.read_cursor(handler_->name(), of.id));
  of.taken_over = of.told;
  if (optional_types_) BV_TRY(take_over_optional_types(of));
  of.events.begin(of.told);
  of.stored = of.told;
  handler_->begin(of.id);
  of.led = true;
  measured_.progress->set_cursor(of.id, of.told);
  return {};
}

/// Without the types, records where their events begin to wait. With them, returns to that position.
result<void> subscription_runner::take_over_optional_types(followed_shard& shard) {
  BV_ASSIGN(shard.optional, log_store_.read_cursor(optional_cursor(*handler_), shard.id));
  if (moves_optional_cursor(shard)) {
    shard.told = std::min(shard.told, storage::event_offset{shard.optional.value - 1});
  } else if (optional_types_->empty() && shard.optional.value == 0 && deployed_.handlers_can_change) {
    shard.optional = shard.told.next();
    cursors_.write(optional_cursor(*handler_), shard.id, shard.optional);
  }
  return {};
}

bool subscription_runner::moves_optional_cursor(const followed_shard& shard) const {
  return shard.optional.value > 0 && !optional_types_->empty();
}

result<void> subscription_runner::read_and_hand_over(followed_shard& of) {
  if (!log_.led_here(of.id)) {
    of.led = false;
    of.events.end();  // whoever leads now hands it over again
    return {};
  }
  if (!of.led) BV_TRY(take_over(of));
  if (of.events.has_room() && waker_->take_mark(of.id)) BV_TRY(read_new_events(of));
  store_cursor(of);
  of.events.hand_over([&](auto& what) { hand_over(what, of.events.place_of(what)); });
  return {};
}

result<void> subscription_runner::read_new_events(followed_shard& of) {
  if (of.events.read_until() < log_.end(of.id)) {
    BV_ASSIGN(auto page, log_.read_kept(of.id, of.events.read_until(), bounds_.log_page_size_bytes_max, wanted_));
    if (!page.at_end) {
      waker_->mark(of.id);
      give_way();
      waker_->again();
    }
    add_page(of, std::move(page));
  }
  const auto position = of.events.read_until();
  if (begins_at_append_ && of.events.has_room() && position >= log_.end(of.id) && position < log_.appended_end(of.id)) {
    BV_ASSIGN(auto page, log_.read_appended(of.id, position, bounds_.log_page_size_bytes_max, wanted_));
    add_page(of, std::move(page));
  }
  return {};
}

void subscription_runner::add_page(followed_shard& of, event_page page) {
  std::erase_if(page.events, [&](const logged_event& event) {
    const bool is_handled = optional_types_ && event.offset <= of.taken_over &&
                            std::ranges::count(*optional_types_, event.entity.type()) == 0;
    return is_handled || of.history.contains(event);
  });
  of.events.add(std::move(page));
  if (of.events.empty()) of.events.advance();
}

/// The handler may be done before handle() returns, but that only reaches us as mail.
void subscription_runner::hand_over(event_window::entry& what, const event_window::place& at) {
  what.given = true;
  // A weak reference, because the handler may keep this function.
  auto done = [this, weak = address(), at](result<void> outcome) {
    if (const auto self = caf::actor_cast<caf::actor>(weak))
      caf::anon_send(self, run_action{[this, at, outcome = std::move(outcome)] { on_done(at, outcome); }});
  };
  if (what.event.upcast_fault) return handler_->handle_unconverted(what.event, entities_, done);
  const remote_row_scope reads(what.fetched, false);
  handler_->handle(what.event, entities_, std::move(done));
  if (!reads.is_pending()) what.fetched.reset();
}

void subscription_runner::on_done(const event_window::place& at, const result<void>& outcome) {
  auto& of = shards_[at.shard.value];
  auto* const what = of.events.find(at);
  if (!what) return;
  if (!outcome && what->fetched) return fetch_rows(*what->fetched, at);
  if (!outcome && !mutated("subscription-drops-failed-event")) return try_later(*what, at, outcome.error());
  what->done = true;
  of.events.advance();
  store_cursor(of);
  step(of);
}

void subscription_runner::fetch_rows(remote_rows& rows, const event_window::place& at) {
  rows.fetch([this, weak = address(), at](result<void> outcome) {
    const auto self = caf::actor_cast<caf::actor>(weak);
    if (!self) return;
    caf::anon_send(self, run_action{[this, at, outcome = std::move(outcome)] {
                     auto* const what = shards_[at.shard.value].events.find(at);
                     if (!what) return;
                     if (outcome) return hand_over(*what, at);
                     what->fetched.reset();
                     try_later(*what, at, outcome.error());
                   }});
  });
}

void subscription_runner::try_later(event_window::entry& what, const event_window::place& at, const error& why) {
  measured_.retries.add();
  if (what.pause > duration::zero())
    notes_({note_level::warning,
            "the subscription " + handler_->name() + " failed on an event and will retry: " + describe(why),
            what.event.entity.text(), what.event.trace, what.event.correlation});
  what.pause = backoff{first_pause, longest_pause}.next(what.pause);
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), what.pause, run_action{[this, at] {
                           if (auto* const again = shards_[at.shard.value].events.find(at)) hand_over(*again, at);
                         }});
}

/// A cursor can become durable before a batch that is queued already. If a crash then lost the batch, the cursor would
/// skip the new events that get its offsets.
void subscription_runner::store_cursor(followed_shard& of) {
  auto cursor = of.events.cursor();
  if (begins_at_append_ && !mutated("cursor-before-commit")) cursor = std::min(cursor, log_.end(of.id));
  store_cursor(of, cursor);
}

void subscription_runner::store_cursor(followed_shard& shard, storage::event_offset cursor) {
  if (!shard.led || cursor <= shard.stored) return;
  shard.stored = cursor;
  measured_.progress->set_cursor(shard.id, cursor);
  if (moves_optional_cursor(shard)) {
    shard.optional = cursor.next();
    cursors_.write(optional_cursor(*handler_), shard.id, shard.optional);
  }
  if (cursor > shard.taken_over) cursors_.write(handler_->name(), shard.id, cursor);
  if (tell_) tell_later();
}

void subscription_runner::tell_later() {
  if (std::exchange(telling_, true)) return;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), between_tellings, run_action{[this] {
                           telling_ = false;
                           tell_cursors();
                         }});
}

void subscription_runner::tell_cursors() {
  for (auto& one : shards_) {
    if (!one.led || one.stored == one.told) continue;
    one.told = one.stored;
    if (one.optional.value > 0) tell_(one.id, optional_cursor(*handler_), one.optional);
    tell_(one.id, handler_->name(), one.told);
  }
}

}  // namespace bv::runtime
