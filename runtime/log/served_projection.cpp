#include "runtime/log/served_projection.hpp"

#include <utility>

namespace bv::runtime {
namespace {

error not_ready(const std::string& name) {
  return {error_kind::unavailable, "projection_not_ready",
          "the projection '" + name + "' is not ready yet; retry shortly"};
}

}  // namespace

std::string to_text(const event_position& position) {
  return "shard " + std::to_string(position.shard.value) + ", offset " + std::to_string(position.offset.value);
}

result<void> check_running(const projection_status& status) {
  if (!status.stopped_at) return {};
  return failure(error_kind::unavailable, "view_stopped",
                 "the read model '" + status.name + "' has stopped at the event at " +
                     to_text(status.stopped_at->position) +
                     "; an operator can see the cause with `bv admin read-models`, and a query with consistency=stale "
                     "returns the rows before that event");
}

result<std::shared_ptr<storage::table>> served_projection::table() const {
  std::lock_guard lock(mutex_);
  if (withdrawn_) return failure(*withdrawn_);
  if (table_) return table_;
  return failure(not_ready(name_));
}

result<std::optional<bytes>> served_projection::get(bytes_view key) const {
  BV_ASSIGN(const auto rows, table());
  return rows->get(key);
}

result<void> served_projection::scan(bytes_view from, bytes_view until, bool reverse,
                                     const std::function<bool(bytes_view, bytes_view)>& visit) const {
  BV_ASSIGN(const auto rows, table());
  return rows->scan(from, until, reverse, visit);
}

projection_status served_projection::status() const {
  const auto behind = positions_->events_behind(log_);
  std::lock_guard lock(mutex_);
  return {.name = name_,
          .events_behind = behind,
          .rebuilding = progress_.rebuilding,
          .events_rebuilt = progress_.rebuilt,
          .failed = progress_.failed,
          .stopped_at = progress_.stopped_at,
          .order = progress_.order,
          .remote = remote_};
}

bool served_projection::is_current() const {
  if (positions_->events_behind(log_) > 0) return false;
  const std::lock_guard lock(mutex_);
  return progress_.follows_log;
}

void served_projection::when_caught_up(const std::function<void(result<void>)>& done) const {
  if (!remote_) return done({});
  std::unique_lock lock(mutex_);
  const auto runner = runner_;
  lock.unlock();
  runner ? runner(done) : done(failure(not_ready(name_)));
}

void served_projection::connect(catch_up runner) {
  std::lock_guard lock(mutex_);
  runner_ = std::move(runner);
}

void served_projection::serve(std::shared_ptr<storage::table> table) {
  ++tables_served_;
  std::lock_guard lock(mutex_);
  table_ = std::move(table);
}

void served_projection::withdraw(const error& why) {
  std::lock_guard lock(mutex_);
  withdrawn_ = why;
}

void served_projection::publish(progress made) {
  std::lock_guard lock(mutex_);
  progress_ = std::move(made);
}

}  // namespace bv::runtime
