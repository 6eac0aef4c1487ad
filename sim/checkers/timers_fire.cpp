// What is to happen at a time happens at that time, whatever crashed in between: what is held is freed, what is late is
// undone.
//
// When an entity wants to be woken follows from its events and its domain's rules, and is worked out from those alone, by
// the domains' books. Every record must carry a wake-up that is registered by then: the timer and the event that needs it
// are one write. (It may be registered for earlier: the runtime keeps an old registration and looks again when it comes.
// So that a registered time is over says nothing; that the wished-for time is over says that the timer was lost.) At the
// end nobody may be waiting whose time is over by more than some seconds and what the plan does to the node's clock.

#include <algorithm>

#include "sim/checkers/domain_book.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

using std::chrono::seconds;

constexpr duration slack = seconds{10};

/// How far behind the world's a node's clock may ever be in this plan.
duration behind_max(const plan& of, duration elapsed) {
  duration most{};
  const auto see = [&](const clock_setting& one) {
    const auto drifted = std::chrono::microseconds{std::chrono::duration_cast<seconds>(elapsed).count() *
                                                   std::max<std::int64_t>(-one.drift_ppm, 0)};
    most = std::max(most, -one.ahead_by + duration{drifted});
  };
  for (const auto& one : of.clocks) see(one);
  for (const auto& one : of.faults)
    if (const auto* set = std::get_if<clock_fault>(&one.what)) see(set->to);
  return most;
}

class timers_fire_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "timers_fire";

  explicit timers_fire_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    books told(plan_);
    auto began = all.now;
    for (const auto& record : all.records) {
      began = std::min(began, record.decided_at);
      for (const auto& book : told.all()) check_firings(*book, record, found);
      if (!told.take(record)) report(found, record.committed_at, place_of(record) + ": an event can't be read");
      for (const auto& book : told.all()) check_registered(record, book->due(record.node, record.entity), found);
    }
    const auto late_after = all.now - slack - behind_max(plan_, all.now - began);
    for (const auto& book : told.all())
      book->each_due([&](std::uint16_t node, const std::string& entity, timestamp due) {
        if (due == timestamp{} || due >= late_after || !serves(all, node)) return;
        report(found, all.now,
               node_name(node) + " " + entity + " had a timer due at " + to_rfc3339(due) + " that has not fired");
      });
  }

 private:
  static bool serves(const observations& all, std::uint16_t node) {
    const auto last = std::ranges::find(all.loads.rbegin(), all.loads.rend(), node, &node_load::node);
    return last == all.loads.rend() || last->serving;
  }

  void check_firings(const domain_book& book, const observed_record& record, std::vector<violation>& found) {
    for (const auto& one : book.fired(record))
      if (one.at < one.due)
        report(found, record.committed_at,
               place_of(record) + ": its timer fired at " + to_rfc3339(one.at) + ", but was due at " +
                   to_rfc3339(one.due));
    for (const auto& wrong : book.untimely(record)) report(found, record.committed_at, place_of(record) + ": " + wrong);
  }

  void check_registered(const observed_record& record, timestamp due, std::vector<violation>& found) {
    if (due == timestamp{} || (record.wake_after != timestamp{} && record.wake_after <= due)) return;
    report(
        found, record.committed_at,
        place_of(record) + " needs a timer at " + to_rfc3339(due) +
            (record.wake_after == timestamp{} ? ", but none is registered"
                                              : ", but the timer is registered for " + to_rfc3339(record.wake_after)));
  }

  const plan& plan_;
};

}  // namespace

invariant timers_fire() {
  return {{timers_fire_checker::invariant_name,
           "Every timer is registered in the same write as its cause, never fires early, and eventually fires."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<timers_fire_checker>(of); }};
}

}  // namespace bv::sim
