// Each time of a schedule's rule starts one run, or is recorded as missed, skipped or failed.
//
// Which times were due follows from the rule and from when the schedule was set, paused, resumed and removed. The rule
// itself is the node's code; scenarios check it with expectations. `timers_fire` reports a timer that does not fire.

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/schema/sagas/schedule.hpp"
#include "sagas/engine/schedules/decide.hpp"
#include "sagas/engine/schedules/rule.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

namespace schedule = sagas::schedule;

/// When each run first ended, by its key; 0 if it has not.
using run_ends = std::map<node_entity, timestamp>;

/// Follows the records of one schedule.
class schedule_audit {
 public:
  explicit schedule_audit(const run_ends& runs) : runs_(runs) {}

  /// What is wrong with the record.
  std::vector<std::string> take(const observed_record& record) {
    record_ = &record;
    const auto was_firing = rule_ && !paused_ && !removed_;
    const auto expected =
        was_firing ? rule_->times_between(through_, record.decided_at, schedule::queue_max) : schedule::time_summary{};
    unhandled_ = {expected.latest.begin(), expected.latest.end()};
    handled_ = 0;
    plans_ = returns_ = false;
    if (!for_each_event<schedule::contract>(
            record, [&](const auto& event) { std::visit([&](const auto& fact) { on(fact); }, event); }))
      problems_.emplace_back("an event can't be read");
    if (plans_ && handled_ != expected.count)
      problems_.push_back(std::to_string(expected.count) + " times were due, but " + std::to_string(handled_) +
                          " are accounted for");
    if (plans_ && !returns_) through_ = std::max(through_, record.decided_at);
    if (plans_ && rule_ && !paused_ && !removed_ && rule_->next_times(through_, 1) != planned_)
      problems_.push_back("the planned time is not the rule's next after " + to_rfc3339(through_));
    return std::exchange(problems_, {});
  }

  /// Whether a run has long been free to start.
  [[nodiscard]] bool is_stuck(timestamp now) const {
    constexpr duration wait_max = std::chrono::minutes{10};
    if (!admitted_ && (queue_.empty() || (previous_ && runs_.at(*previous_) == timestamp{}))) return false;
    return now - std::max(record_->committed_at, previous_ ? runs_.at(*previous_) : timestamp{}) > wait_max;
  }
  [[nodiscard]] const observed_record& last_record() const { return *record_; }

 private:
  void on(const schedule::configured& fact) {
    returns_ = removed_ && declared_ && fact.declared;
    if (removed_ && !returns_) paused_ = false;
    removed_ = false;
    declared_ = fact.declared;
    allows_overlap_ = fact.settings.overlap == schedule::overlap_policy::allow;
    if (auto rule = schedule::time_rule::parse(fact.settings.rule, fact.settings.zone)) rule_ = *std::move(rule);
  }
  void on(const schedule::planned& fact) {
    plans_ = true;
    planned_.clear();
    if (!fact.upcoming.empty()) planned_.push_back(fact.upcoming.front().at);
    if (returns_) through_ = std::max(through_, fact.after);  // it may make up the times since its removal
  }
  void on(const schedule::paused&) { paused_ = true; }
  void on(const schedule::resumed&) { paused_ = false; }
  void on(const schedule::removed&) { removed_ = true; }
  void on(const schedule::run_ended&) {}
  void on(const schedule::missed& fact) { handled_ += fact.count; }
  void on(const schedule::queued& fact) {
    queue_.push_back(fact.due);
    if (fact.due.trigger == 0) handle(fact.due.scheduled_at);
  }
  void on(const schedule::skipped& fact) {
    if (std::erase(queue_, fact.due) == 0) handle(fact.due.scheduled_at);
  }
  void on(const schedule::admitted& fact) {
    const auto& id = fact.start.run_id;
    if (std::erase(queue_, fact.start.due) != 1 || admitted_ || !run_ids_.insert(id).second)
      problems_.push_back("the run " + id + " is admitted twice, out of turn, or without being due");
    if (previous_ && !allows_overlap_ &&
        (runs_.at(*previous_) == timestamp{} || runs_.at(*previous_) > record_->committed_at))
      problems_.push_back("the run " + id + " is admitted before " + previous_->second + " has ended");
    admitted_ = {record_->node, std::string(record_->entity.tenant()) + "/saga/" + id};
  }
  void on(const schedule::started& fact) {
    if (admitted_ && runs_.contains(*admitted_))
      previous_ = admitted_;
    else
      problems_.push_back("the run " + fact.run_id + " is recorded as started, but was not");
    admitted_.reset();
  }
  void on(const schedule::failed&) {
    if (!admitted_ || runs_.contains(*admitted_))
      problems_.emplace_back("a run that was started is recorded as failed");
    admitted_.reset();
  }

  void handle(timestamp time) {
    ++handled_;
    if (unhandled_.erase(time) == 0) problems_.push_back(to_rfc3339(time) + " is handled twice, or was not due");
  }

  const run_ends& runs_;
  std::optional<schedule::time_rule> rule_;
  bool paused_ = false, removed_ = false, declared_ = false, allows_overlap_ = false;
  timestamp through_;  ///< times up to this one are accounted for
  std::vector<schedule::due> queue_;
  std::set<std::string> run_ids_;
  std::optional<node_entity> admitted_, previous_;

  // Of the current record.
  const observed_record* record_ = nullptr;
  std::set<timestamp> unhandled_;
  std::uint64_t handled_ = 0;
  bool plans_ = false, returns_ = false;
  std::vector<timestamp> planned_;
  std::vector<std::string> problems_;
};

run_ends run_ends_of(const observations& all) {
  run_ends runs;
  for (const auto& record : all.records) {
    if (record.entity.type() != "saga") continue;
    for (const auto& event : record.events) {
      auto& end = runs[entity_of(record)];
      const bool ends = event.name == "completed" || event.name == "compensated" || event.name == "discarded";
      if (ends && end == timestamp{}) end = record.committed_at;
    }
  }
  return runs;
}

class schedules_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "schedules_fire_once";

  schedules_checker() : judge(invariant_name) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    const auto is_schedule = [](const observed_record& record) { return record.entity.type() == schedule::type_name; };
    if (std::ranges::none_of(all.records, is_schedule)) return;
    const auto runs = run_ends_of(all);
    std::map<node_entity, schedule_audit> audits;
    for (const auto& record : all.records)
      if (is_schedule(record) && !record.events.empty())
        for (const auto& problem : audits.try_emplace(entity_of(record), runs).first->second.take(record))
          report(found, record.committed_at, place_of(record) + ": " + problem);
    for (const auto& [key, audit] : audits)
      if (audit.is_stuck(all.now))
        report(found, all.now, place_of(audit.last_record()) + ": a run is due and free to start, but has not started");
  }
};

}  // namespace

invariant schedules_fire_once() {
  return {{schedules_checker::invariant_name,
           "Each due time of a schedule starts one run, or is recorded as missed, skipped or failed."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<schedules_checker>(); }};
}

}  // namespace bv::sim
