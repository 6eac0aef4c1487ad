#include "runtime/log/served_projection.hpp"

#include <utility>

namespace bv::runtime {
namespace {

error not_ready(const std::string& name) {
  return {error_kind::unavailable, "projection_not_ready",
          "the projection '" + name + "' is not ready yet; retry shortly"};
}

}  // namespace

std::optional<row_owner> owner_in_key(bytes_view key, std::size_t index, std::string_view type) {
  std::size_t start = 0;
  for (; index > 0; --index) {
    start = key.find('/', start);
    if (start++ == bytes_view::npos) return std::nullopt;
  }
  const auto end = key.find('/', start);
  return row_owner{std::string(type).append("/").append(key.substr(start, end - start)),
                   end == bytes_view::npos ? 0 : end + 1};
}

std::string to_text(const event_position& position) {
  return "shard " + std::to_string(position.shard.value) + ", offset " + std::to_string(position.offset.value);
}

result<void> check_running(const projection_status& status) {
  if (!status.stopped_at) return {};
  return failure(error_kind::unavailable, "view_stopped",
                 "the read model '" + status.name + "' has stopped at the event at " +
                     to_text(status.stopped_at->position) +
                     "; an operator can see the cause with `bv admin read-models`" +
                     (status.per_shard ? " on a node that holds that shard" : "") +
                     ", and a query with consistency=stale returns the rows before that event");
}

result<std::shared_ptr<storage::table>> served_projection::table(std::shared_ptr<const row_source>& source) const {
  std::lock_guard lock(mutex_);
  source = source_;
  if (withdrawn_) return failure(*withdrawn_);
  if (table_) return table_;
  return failure(not_ready(name_));
}

result<std::optional<bytes>> served_projection::get(bytes_view key) const {
  std::shared_ptr<const row_source> source;
  BV_ASSIGN(const auto rows, table(source));
  return source ? source->get(key) : rows->get(key);
}

result<void> served_projection::scan(bytes_view from, bytes_view until, bool reverse,
                                     const std::function<bool(bytes_view, bytes_view)>& visit) const {
  return scan_first(from, until, reverse, 0, visit);
}

result<void> served_projection::scan_first(bytes_view from, bytes_view until, bool reverse, std::size_t count,
                                           const std::function<bool(bytes_view, bytes_view)>& visit) const {
  std::shared_ptr<const row_source> source;
  BV_ASSIGN(const auto rows, table(source));
  return source ? source->scan(from, until, reverse, count, visit) : rows->scan(from, until, reverse, visit);
}

std::shared_ptr<const row_source> served_projection::source() const {
  const std::lock_guard lock(mutex_);
  return source_;
}

bool served_projection::is_partial() const {
  const auto rows = source();
  return rows && rows->is_partial();
}

void served_projection::expect(bytes_view key) const {
  if (const auto rows = source()) rows->expect(bytes(key));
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
          .remote = remote_,
          .per_shard = progress_.per_shard};
}

bool served_projection::is_current() const {
  if (positions_->events_behind(log_) > 0) return false;
  const std::lock_guard lock(mutex_);
  return progress_.follows_log;
}

void served_projection::when_caught_up(const std::function<void(result<void>)>& done) const {
  remote_ ? when_level(done) : done({});
}

void served_projection::when_level(const std::function<void(result<void>)>& done) const {
  std::unique_lock lock(mutex_);
  const auto runner = runner_;
  lock.unlock();
  runner ? runner(done) : done(failure(not_ready(name_)));
}

void served_projection::connect(catch_up runner) {
  std::lock_guard lock(mutex_);
  runner_ = std::move(runner);
}

void served_projection::serve(std::shared_ptr<storage::table> table, std::shared_ptr<const row_source> source) {
  std::lock_guard lock(mutex_);
  table_ = std::move(table);
  source_ = std::move(source);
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
