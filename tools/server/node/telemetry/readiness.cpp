#include "tools/server/node/telemetry/readiness.hpp"

#include <algorithm>
#include <utility>

namespace bv::tools {
namespace {

std::uint64_t committed_events(const runtime::event_log& log) {
  std::uint64_t sum = 0;
  for (std::uint16_t shard = 0; shard < log.shard_count(); ++shard) sum += log.end(storage::shard_id{shard}).value;
  return sum;
}

result<void> check_hangs(runtime::hang_detector& detector, runtime::hang_detector::instant now) {
  std::string calls;
  for (const auto& name : detector.sample(now)) calls.append(calls.empty() ? "" : "; ").append(name);
  if (calls.empty()) return {};
  return failure(error_kind::unavailable, "handler_stuck",
                 "application code has not returned for " + std::to_string(runtime::hang_detector::threshold.count()) +
                     " s or more: " + calls);
}

}  // namespace

readiness::readiness(const runtime::event_log& log, views projections, std::function<result<void>()> health,
                     bool of_cluster)
    : log_(log),
      projections_(std::move(projections)),
      health_(std::move(health)),
      committed_before_(committed_events(log)),
      level_(!of_cluster) {}

void readiness::on_level() {
  committed_before_ = committed_events(log_);
  level_ = true;
}

void readiness::recovery_failed(error why) {
  const std::lock_guard lock(mutex_);
  failed_ = std::move(why);
}

result<void> readiness::check(runtime::hang_detector::instant now) {
  if (stopping_) return failure(error_kind::unavailable, "stopping", "the node is stopping");
  {
    const std::lock_guard lock(mutex_);
    if (failed_) return failure(*failed_);
    BV_TRY(check_hangs(hangs_, now));
  }
  BV_TRY(health_());
  if (caught_up_) return {};
  if (!level_) return failure(error_kind::unavailable, "recovering", "the node is catching up with its cluster");
  for (const auto& view : projections_)
    if (!caught_up(*view))
      return failure(error_kind::unavailable, "recovering", "the read model is catching up", view->status().name);
  caught_up_ = true;
  return {};
}

bool readiness::caught_up(const runtime::projection_view& view) const {
  // The sum first: the status counts from a later one, so the view has seen at least what is computed here.
  const auto committed = committed_events(log_);
  const auto status = view.status();
  // A key of the runtime is never read from other nodes, which may not have a new read model yet.
  const bool is_open = view.get(bytes_view("\0", 1)).has_value();
  if (!status.failed.empty()) return true;  // it will not come further; /metrics and the log tell
  if (!is_open) return false;
  if (status.remote) return true;      // only its own queries depend on its handler
  if (status.rebuilding) return true;  // the table of before serves meanwhile
  return committed - std::min(committed, status.events_behind) >= committed_before_;
}

}  // namespace bv::tools
