#include "sagas/engine/delivery.hpp"

#include <iterator>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/dead_letter.hpp"

namespace bv::sagas {
namespace {

using storage::event_offset;

std::string delivery_source(const delivery& about) { return "delivery." + about.name; }

class deliveries final : public runtime::event_handler {
 public:
  deliveries(delivery about, runtime::note_handler notes)
      : about_(std::move(about)), notes_(notes ? std::move(notes) : [](const runtime::note&) {}) {}

  std::string name() const override { return about_.name; }
  std::vector<runtime::event_interest> interests() const override { return about_.of; }
  /// The events that wait for the end of a pause count as under way.
  runtime::follow_rules rules() const override {
    runtime::follow_rules chosen;
    if (about_.pause > duration::zero()) chosen.under_way_max = delivered_at_once_max;
    return chosen;
  }
  void attach(const runtime::handler_host& host) override { schedule_ = host.schedule; }

  /// Else what failed under an earlier lead, and was handed over by another node since, would be waited for for ever.
  void begin(storage::shard_id shard) override {
    if (mutated("debts-of-an-earlier-lead")) return;
    const std::scoped_lock lock(mutex_);
    unrouted_.erase(shard.value);
    for (auto at = lanes_.begin(); at != lanes_.end();) {
      auto& [where, in] = *at;
      if (where.first == shard.value) {
        in.waiting.clear();
        in.owed.clear();
        in.outdated = in.under_way;
      }
      at = where.first == shard.value && !in.under_way ? lanes_.erase(at) : std::next(at);
    }
  }

  void handle(const runtime::logged_event& event, runtime::gateway& entities,
              std::function<void(result<void>)> done) override {
    const auto to = runtime::run_user_code([&] { return title(event); }, [&] { return about_.receiver(event); });
    if (!to) return park_unrouted(event, to.error(), entities, std::move(done));
    if (!*to) {
      release(event.shard, event.offset, entities);
      return done({});
    }
    const lane_name where{event.shard.value, **to};
    {
      const std::scoped_lock lock(mutex_);
      auto& in = lanes_[where];
      in.owed.erase(event.offset);
      in.waiting.insert_or_assign(event.offset, handed_over{event, std::move(done)});
    }
    release(event.shard, event.offset, entities);
    go_on(where, entities);
  }

 private:
  struct handed_over {
    runtime::logged_event event;
    std::function<void(result<void>)> done;
  };
  /// From one shard to one receiver.
  struct lane {
    std::map<event_offset, handed_over> waiting;
    std::set<event_offset> owed;  ///< failed, and not handed to us again yet: nothing overtakes them
    event_offset singly_through;  ///< a batch was rejected: its events go one by one, to find the cause
    bool under_way = false;
    bool paused = false;    ///< until end_pause()
    bool outdated = false;  ///< what is under way is of an earlier lead: its events have come again, or need not
  };
  using lane_name = std::pair<std::uint16_t, entity_key>;
  using batch = std::vector<handed_over>;

  std::string title(const runtime::logged_event& event) const {
    return "delivery " + about_.name + " on " + event.entity.text();
  }

  /// Until the receiver is known, no later event of the shard is sent: it may be for the same receiver.
  void park_unrouted(const runtime::logged_event& event, const error& fault, runtime::gateway& entities,
                     completion done) {
    {
      const std::scoped_lock lock(mutex_);
      unrouted_[event.shard.value].insert(event.offset);
    }
    record_dead_letter(
        delivery_source(about_), {.event = event, .fault = fault, .blocking = true}, entities, notes_,
        [this, shard = event.shard, offset = event.offset, &entities, done = std::move(done)](result<void> skipped) {
          if (skipped) release(shard, offset, entities);
          done(std::move(skipped));
        });
  }

  /// Resumes the lanes that park_unrouted() stopped for this event, if it did.
  void release(storage::shard_id shard, event_offset offset, runtime::gateway& entities) {
    std::vector<lane_name> stopped;
    {
      const std::scoped_lock lock(mutex_);
      if (unrouted_[shard.value].erase(offset) == 0) return;
      for (const auto& [where, _] : lanes_)
        if (where.first == shard.value) stopped.push_back(where);
    }
    for (const auto& where : stopped) go_on(where, entities);
  }

  void park(const lane_name& where, batch failed, const error& fault, runtime::gateway& entities) {
    if (failed.size() > 1) {
      {
        const std::scoped_lock lock(mutex_);
        lanes_[where].singly_through = failed.back().event.offset;
      }
      return answered(where, std::move(failed), failure(fault), entities);
    }
    record_dead_letter(
        delivery_source(about_), {.event = failed.front().event, .fault = fault, .blocking = true}, entities, notes_,
        [this, where, failed, &entities](const result<void>& skipped) { answered(where, failed, skipped, entities); });
  }

  void go_on(const lane_name& where, runtime::gateway& entities) {
    auto next = take(where);
    if (next.empty()) return;
    std::vector<runtime::logged_event> events;
    for (const auto& one : next) events.push_back(one.event);
    auto command =
        runtime::run_user_code([&] { return title(events.front()); }, [&] { return about_.command(events); });
    if (!command) return park(where, std::move(next), command.error(), entities);
    const auto shared = std::make_shared<batch>(std::move(next));
    entities.ask({.entity = where.second,
                  .command = *std::move(command),
                  .command_id = {},
                  .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::saga},
                  .deadline = {},
                  .expected_version = {}},
                 [this, where, shared, &entities](const result<runtime::receipt>& told) {
                   if (!told && needs_operator(told.error()))
                     return park(where, std::move(*shared), told.error(), entities);
                   answered(where, std::move(*shared), told ? result<void>() : result<void>(failure(told.error())),
                            entities);
                 });
  }

  batch take(const lane_name& where) {
    const std::scoped_lock lock(mutex_);
    const auto found = lanes_.find(where);
    if (found == lanes_.end() || found->second.under_way || found->second.paused) return {};
    auto& from = found->second;
    const auto& unrouted = unrouted_[where.first];
    batch next;
    while (!from.waiting.empty() && next.size() < delivered_at_once_max) {
      const auto first = from.waiting.begin();
      if (!from.owed.empty() && *from.owed.begin() < first->first && !mutated("delivery-overtakes")) break;
      if (!unrouted.empty() && *unrouted.begin() < first->first) break;
      if (!next.empty() && next.front().event.offset <= from.singly_through) break;
      next.push_back(std::move(first->second));
      from.waiting.erase(first);
    }
    from.under_way = !next.empty();
    if (next.empty() && from.waiting.empty() && from.owed.empty()) lanes_.erase(found);
    return next;
  }

  void answered(const lane_name& where, batch of, const result<void>& outcome, runtime::gateway& entities) {
    const bool pauses = outcome && about_.pause > duration::zero() && schedule_ && of.size() < delivered_at_once_max;
    {
      const std::scoped_lock lock(mutex_);
      auto& in = lanes_[where];
      in.under_way = false;
      in.paused = pauses;
      const bool counts = !std::exchange(in.outdated, false);
      if (!outcome && counts)
        for (const auto& one : of) in.owed.insert(one.event.offset);
    }
    for (auto& one : of) one.done(outcome);
    if (!pauses) return go_on(where, entities);
    schedule_(about_.pause, [this, where, &entities] { end_pause(where, entities); });
  }

  /// The lane may be gone or new if the shard's leadership has changed. Ending a pause early is harmless.
  void end_pause(const lane_name& where, runtime::gateway& entities) {
    {
      const std::scoped_lock lock(mutex_);
      if (const auto found = lanes_.find(where); found != lanes_.end()) found->second.paused = false;
    }
    go_on(where, entities);
  }

  const delivery about_;
  const runtime::note_handler notes_;
  std::function<void(duration delay, std::function<void()> action)> schedule_;
  std::mutex mutex_;
  std::map<lane_name, lane> lanes_;
  std::map<std::uint16_t, std::set<event_offset>> unrouted_;  ///< by shard: events whose `receiver` failed
};

}  // namespace

std::shared_ptr<runtime::event_handler> make_delivery(delivery about, runtime::note_handler notes) {
  return std::make_shared<deliveries>(std::move(about), std::move(notes));
}

definition dead_letters_of(const delivery& about, const std::vector<const schema::aggregate_contract*>& contracts) {
  return dead_letter_definition(delivery_source(about), contracts);
}

}  // namespace bv::sagas
