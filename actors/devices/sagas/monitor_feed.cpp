// The feed reads the committed log, so storing a point never waits for a rule. It works in rounds:
//
//   collect events ─▶ wait until the registry is current ─▶ one command per monitor ─▶ the cursors pass the events
//
// A round starts at most once per round_interval, which bounds a monitor's journal records however often its device
// sends. Monitors ignore what they have seen, so a round that fails is repeated with the events that came meanwhile.
// No failure is reported to the subscription: its retries would let a device's later points overtake earlier ones.

#include <algorithm>
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/mutation.hpp>
#include <deque>

#include "actors/devices/rules/evaluation.hpp"
#include "actors/devices/sagas/devices_sagas.hpp"
#include "actors/devices/sagas/round.hpp"
#include "actors/devices/views/registry.hpp"

namespace bv::devices {
namespace {

/// Events of one shard that wait for a round. When there are this many, the round starts early.
constexpr std::size_t waiting_per_shard_max = 256;
constexpr std::size_t commands_in_flight_max = 512;

class monitor_feed final : public runtime::event_handler {
 public:
  explicit monitor_feed(runtime::note_handler notes) : notes_(std::move(notes)) {}

  std::string name() const override { return "bv_monitors"; }
  std::vector<runtime::event_interest> interests() const override { return round_interests(); }
  runtime::follow_rules rules() const override { return {.under_way_max = waiting_per_shard_max}; }

  void attach(const runtime::handler_host& host) override {
    registry_ = host.find_view(registry_name);
    schedule_ = host.schedule;
  }

  void begin(storage::shard_id shard) override { waiting_.erase(shard.value); }

  void handle(const runtime::logged_event& event, runtime::gateway& entities,
              std::function<void(result<void>)> done) override {
    entities_ = &entities;
    waiting_[event.shard.value].push_back({event, std::move(done)});
    start_if_due();
  }

 private:
  struct waiting_event {
    runtime::logged_event event;
    std::function<void(result<void>)> done;
    bool in_round = false;
  };
  struct monitor_job {
    entity_key entity;
    monitor_input input;
    bytes command;  ///< taken from the input, and not yet accepted
  };
  using inputs = std::map<entity_key, monitor_input>;

  /// A completion handler for any thread that continues on the subscription's.
  template <class T>
  std::function<void(result<T>)> continuation(std::function<void(const result<T>&)> next) const {
    return [schedule = schedule_, next = std::move(next)](result<T> outcome) {
      schedule(duration::zero(), [next, outcome = std::move(outcome)] { next(outcome); });
    };
  }

  void start_if_due() {
    const auto is_full = [](const auto& shard) { return shard.second.size() >= waiting_per_shard_max; };
    if (running_ || waiting_.empty() || (resting_ && (failed_ || std::ranges::none_of(waiting_, is_full)))) return;
    running_ = resting_ = true;
    failed_ = false;
    schedule_(monitor::round_interval, [this, number = ++rounds_] {
      if (number != rounds_) return;
      resting_ = false;
      start_if_due();
    });
    // Deferred, so that the round includes the rest of the page that is being handed over.
    schedule_(duration::zero(), [this] {
      for (auto& [shard, events] : waiting_)
        for (auto& waiting : events) waiting.in_round = true;
      entities_->when_current({}, continuation<void>([this](const result<void>& current) { distribute(current); }));
    });
  }

  result<inputs> collect() const {
    BV_TRY(check_running(registry_->status()));
    round collected(*registry_);
    for (const auto& [shard, events] : waiting_)
      for (const auto& waiting : events)
        if (waiting.in_round) BV_TRY(collected.add(waiting.event));
    return std::move(collected).finish();
  }

  void distribute(const result<void>& current) {
    auto collected = current.and_then([this] { return collect(); });
    if (!collected) {
      fail(collected.error());
      return finish_round();
    }
    for (auto& [entity, input] : *collected)
      unsent_.push_back(std::make_shared<monitor_job>(monitor_job{entity, std::move(input), {}}));
    window_ = commands_in_flight_max;
    send_more();
  }

  void send_more() {
    for (; !unsent_.empty() && in_flight_ < window_; unsent_.pop_front()) send(unsent_.front());
    if (in_flight_ == 0) finish_round();
  }

  /// The commands have no ID, so that those that change nothing are not journaled.
  void send(const std::shared_ptr<monitor_job>& job) {
    if (job->command.empty()) {
      auto plan = plan_for(*registry_, job->entity.tenant(), job->entity.id());
      if (!plan) return fail(plan.error());
      job->command = monitor::contract::encode(monitor::command(job->input.take_command(*std::move(plan))));
    }
    ++in_flight_;
    entities_->ask({.entity = job->entity,
                    .command = job->command,
                    .command_id = {},
                    .from = {.principal = {}, .trace = {}, .correlation = {}, .source = runtime::origin::saga},
                    .deadline = {},
                    .expected_version = {}},
                   continuation<runtime::receipt>([this, job](const result<runtime::receipt>& outcome) {
                     --in_flight_;
                     outcome ? on_success(job) : on_error(job, outcome.error());
                     send_more();
                   }));
  }

  void on_success(const std::shared_ptr<monitor_job>& job) {
    window_ = std::min(window_ + 1, commands_in_flight_max);
    job->command.clear();
    if (job->input.has_points()) unsent_.push_back(job);
  }

  void on_error(const std::shared_ptr<monitor_job>& job, const error& why) {
    // A monitor that can never accept its command must not stop the alerts of the other devices.
    if (runtime::is_refusal(why.kind) || why.code == "handler_failed" || mutated("monitor-command-not-repeated"))
      return note(runtime::note_level::error, "a device's points were not evaluated: " + describe(why),
                  job->entity.text());
    if (why.kind != error_kind::overloaded || in_flight_ == 0) return fail(why);
    // Repeating the round would fill the shard with the same first devices again.
    window_ = in_flight_;
    unsent_.push_back(job);
  }

  void fail(const error& why) {
    if (std::exchange(failed_, true)) return;
    if (++failed_rounds_ % failed_rounds_per_warning == 0)
      note(runtime::note_level::warning, "the evaluation of alert rules is delayed: " + describe(why), {});
  }

  void note(runtime::note_level level, std::string message, std::string entity) const {
    if (notes_) notes_({level, std::move(message), std::move(entity)});
  }

  void finish_round() {
    running_ = false;
    if (!failed_) {
      failed_rounds_ = 0;
      for (auto& [shard, events] : waiting_)
        for (; !events.empty() && events.front().in_round; events.pop_front()) events.front().done({});
      std::erase_if(waiting_, [](const auto& shard) { return shard.second.empty(); });
    }
    start_if_due();
  }

  static constexpr std::uint64_t failed_rounds_per_warning = 10;

  const runtime::note_handler notes_;
  std::shared_ptr<const runtime::projection_view> registry_;
  decltype(runtime::handler_host::schedule) schedule_;
  runtime::gateway* entities_ = nullptr;
  std::map<std::uint16_t, std::deque<waiting_event>> waiting_;  ///< by shard
  std::deque<std::shared_ptr<monitor_job>> unsent_;
  std::size_t in_flight_ = 0, window_ = commands_in_flight_max;  ///< the window shrinks while shards are overloaded
  std::uint64_t rounds_ = 0, failed_rounds_ = 0;
  bool running_ = false;
  bool resting_ = false;  ///< the last round started less than round_interval ago
  bool failed_ = false;   ///< the current or last round must be repeated
};

}  // namespace

std::shared_ptr<runtime::event_handler> make_monitor_feed(runtime::note_handler notes) {
  return std::make_shared<monitor_feed>(std::move(notes));
}

}  // namespace bv::devices
