// Readings have scheduled times, and each round sends all that are due. History, and the readings that were missed while
// the node was down, are therefore the same case: a backlog. A batch that is sent twice repeats its points' times, so the
// node stores them once.

#include "actors/devices/cli/simulation.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <chrono>
#include <cmath>
#include <set>
#include <vector>

#include "actors/devices/cli/fleet_registry.hpp"

namespace bv::tools::devices {
namespace {

using namespace std::chrono_literals;

/// Well below the default of `[http] body_size_bytes_max`.
constexpr std::size_t batch_size_bytes_max = std::size_t{512} << 10;
/// One batch and one read of events per round stay within the default rate limits of 100 per minute.
constexpr duration round_interval = 1s;
constexpr duration progress_interval = 5s;

class simulation {
 public:
  simulation(const simulation_options& options, node_api& api, chaos::interruption& signals,
             const std::function<timestamp()>& now, const node_api::log_function& log)
      : options_(options),
        api_(api),
        signals_(signals),
        now_(now),
        log_(log),
        interval_(std::chrono::milliseconds{std::llround(1000 / options.readings_per_second)}),
        start_{now().ns / 1'000'000'000 * 1'000'000'000},
        progress_due_(start_ + progress_interval) {
    // History is aligned, so that another run repeats its times instead of adding points between them.
    const auto oldest = start_ - options.history;
    const auto first = options.history == duration{} ? start_ : oldest - duration{oldest.ns} % history_interval;
    fleet_.reserve(options.count);
    for (std::size_t index = 0; index < options.count; ++index)
      fleet_.emplace_back(index, options.seed, interval_, first, start_);
  }

  result<void> run() {
    BV_TRY(register_fleet());
    BV_TRY(send_until(start_ - 1ns));
    // After the history, whose faults are long over.
    BV_TRY(create_rules(api_, fleet_, interval_));
    if (!options_.shelf_sku.empty()) BV_TRY(connect_shelf(api_, fleet_, options_.shelf_sku));
    log_("sending readings; see " + options_.api.url + "/devices, and press Ctrl-C to stop");
    const auto end = options_.run_for ? start_ + *options_.run_for - 1ns : timestamp{INT64_MAX};
    for (;;) {
      const auto round_start = now_();
      BV_TRY(twins_.poll(api_, fleet_));
      BV_TRY(send_until(std::min(round_start, end)));
      if (round_start >= end) return {};
      signals_.wait(std::chrono::ceil<std::chrono::milliseconds>(std::min(round_start + round_interval, end) - now_()));
    }
  }

  [[nodiscard]] const simulation_totals& totals() const { return totals_; }

 private:
  result<void> register_fleet() {
    BV_TRY(twins_.skip_past_events(api_));
    BV_TRY(create_groups(api_, fleet_));
    for (std::size_t done = 0; done < fleet_.size(); ++done) {
      show_progress("registered " + std::to_string(done) + " of " + std::to_string(fleet_.size()) + " devices");
      BV_TRY(register_device(api_, fleet_[done]));
    }
    log_("registered " + std::to_string(fleet_.size()) + (fleet_.size() == 1 ? " device" : " devices"));
    return {};
  }

  /// Sends the readings up to and including `time`.
  result<void> send_until(timestamp time) {
    for (auto& device : fleet_) {
      while (device.next_reading() <= time) {
        device.read(batch_);
        if (batch_.size() < batch_size_bytes_max) continue;
        BV_TRY(flush());
        show_progress(totals_text() + "; " + device.id() + " is at " + to_rfc3339(device.next_reading()));
      }
    }
    BV_TRY(flush());
    show_progress(totals_text());
    return {};
  }

  result<void> flush() {
    if (batch_.empty()) return {};
    BV_ASSIGN(const auto response, api_.send("POST", "/api/bv/telemetry?precision=ms", batch_, "text/plain"));
    batch_.clear();
    totals_.accepted += static_cast<std::uint64_t>(access::number_in(response, "accepted").value_or(0));
    totals_.rejected += static_cast<std::uint64_t>(access::number_in(response, "rejected").value_or(0));
    log_new_rejections(response);
    return {};
  }

  /// Once per code.
  void log_new_rejections(const boost::json::object& response) {
    const auto* const rejections = response.if_contains("rejections");
    if (!rejections || !rejections->is_array()) return;
    for (const auto& rejection : rejections->get_array()) {
      const auto* const fields = rejection.if_object();
      if (!fields || !rejection_codes_.insert(access::text_in(*fields, "code")).second) continue;
      const bool intended = access::text_in(*fields, "code") == "value_not_numeric";
      log_(access::text_in(*fields, "device") + ": " +
           (intended ? "a simulated sensor fault sends invalid values"
                     : "points are rejected: " + access::text_in(*fields, "message")));
    }
  }

  [[nodiscard]] std::string totals_text() const {
    return std::to_string(totals_.accepted) + " points accepted, " + std::to_string(totals_.rejected) + " rejected";
  }

  void show_progress(const std::string& text) {
    if (now_() < progress_due_) return;
    progress_due_ = now_() + progress_interval;
    log_(text);
  }

  const simulation_options& options_;
  node_api& api_;
  chaos::interruption& signals_;
  const std::function<timestamp()>& now_;
  const node_api::log_function& log_;
  const duration interval_;
  const timestamp start_;
  timestamp progress_due_;
  std::vector<simulated_device> fleet_;
  twin_follower twins_;
  std::string batch_;
  std::set<std::string> rejection_codes_;
  simulation_totals totals_;
};

}  // namespace

result<simulation_totals> run_simulation(const simulation_options& options, const std::function<timestamp()>& now,
                                         const node_api::log_function& log) {
  chaos::interruption signals;
  BV_ASSIGN(auto api, node_api::open(options.api, signals, log));
  simulation fleet(options, api, signals, now, log);
  if (const auto finished = fleet.run(); !finished && !signals.came()) return failure(finished.error());
  return fleet.totals();
}

}  // namespace bv::tools::devices
