#include "sagas/engine/delivery.hpp"

#include <iterator>
#include <map>
#include <mutex>
#include <set>
#include <utility>

#include "base/mutation.hpp"
#include "sagas/engine/step_run.hpp"

namespace bv::sagas {
namespace {

using storage::event_offset;

class deliveries final : public runtime::event_handler {
 public:
  deliveries(delivery about, runtime::note_handler notes)
      : about_(std::move(about)), notes_(notes ? std::move(notes) : [](const runtime::note&) {}) {}

  std::string name() const override { return about_.name; }
  std::vector<runtime::event_interest> interests() const override { return about_.of; }

  /// Else what failed under an earlier lead, and was handed over by another node since, would be waited for for ever.
  void begin(storage::shard_id shard) override {
    if (mutated("debts-of-an-earlier-lead")) return;
    const std::scoped_lock lock(mutex_);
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
    const auto to = about_.receiver(event);
    if (!to) return done(failure(to.error()));
    if (!*to) return done({});
    const lane_name where{event.shard.value, **to};
    {
      const std::scoped_lock lock(mutex_);
      auto& in = lanes_[where];
      in.owed.erase(event.offset);
      in.waiting.insert_or_assign(event.offset, handed_over{event, std::move(done)});
    }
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
    bool under_way = false;
    bool outdated = false;  ///< what is under way is of an earlier lead: its events have come again, or need not
  };
  using lane_name = std::pair<std::uint16_t, entity_key>;
  using batch = std::vector<handed_over>;

  void go_on(const lane_name& where, runtime::gateway& entities) {
    auto next = take(where);
    if (next.empty()) return;
    std::vector<runtime::logged_event> events;
    for (const auto& one : next) events.push_back(one.event);
    auto command = about_.command(events);
    if (!command) return answered(where, std::move(next), failure(command.error()), entities);
    const auto shared = std::make_shared<batch>(std::move(next));
    entities.ask({.entity = where.second,
                  .command = *std::move(command),
                  .command_id = {},
                  .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::saga},
                  .deadline = {},
                  .expected_version = {}},
                 [this, where, shared, &entities](const result<runtime::receipt>& told) {
                   answered(where, std::move(*shared), told ? result<void>() : result<void>(failure(told.error())),
                            entities);
                 });
  }

  batch take(const lane_name& where) {
    const std::scoped_lock lock(mutex_);
    const auto found = lanes_.find(where);
    if (found == lanes_.end() || found->second.under_way) return {};
    auto& from = found->second;
    batch next;
    while (!from.waiting.empty() && next.size() < delivered_at_once_max) {
      const auto first = from.waiting.begin();
      if (!from.owed.empty() && *from.owed.begin() < first->first && !mutated("delivery-overtakes")) break;
      next.push_back(std::move(first->second));
      from.waiting.erase(first);
    }
    from.under_way = !next.empty();
    if (next.empty() && from.waiting.empty() && from.owed.empty()) lanes_.erase(found);
    return next;
  }

  void answered(const lane_name& where, batch of, const result<void>& outcome, runtime::gateway& entities) {
    {
      const std::scoped_lock lock(mutex_);
      auto& in = lanes_[where];
      in.under_way = false;
      const bool counts = !std::exchange(in.outdated, false);
      if (!outcome && counts)
        for (const auto& one : of) in.owed.insert(one.event.offset);
    }
    if (!outcome && is_refusal(outcome.error().kind))
      notes_({runtime::note_level::error,
              "'" + about_.name + "' is refused, and must not be: " + describe(outcome.error()), where.second.text()});
    for (auto& one : of) one.done(outcome);
    go_on(where, entities);
  }

  const delivery about_;
  const runtime::note_handler notes_;
  std::mutex mutex_;
  std::map<lane_name, lane> lanes_;
};

}  // namespace

std::shared_ptr<runtime::event_handler> make_delivery(delivery about, runtime::note_handler notes) {
  return std::make_shared<deliveries>(std::move(about), std::move(notes));
}

}  // namespace bv::sagas
