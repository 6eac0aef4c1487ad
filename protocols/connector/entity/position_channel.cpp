#include "protocols/connector/entity/position_channel.hpp"

#include <utility>

#include "base/assert.hpp"

namespace bv::connector {

void position_channel::wake() const {
  if (wake_) wake_();
}

void position_channel::request_table() {
  const std::lock_guard lock(mutex_);
  table_.reset();
  is_table_used_ = is_read_due_ = true;
  wake();
}

std::shared_ptr<const partition_table> position_channel::table() const {
  const std::lock_guard lock(mutex_);
  return table_;
}

bool position_channel::can_store() const {
  const std::lock_guard lock(mutex_);
  return can_store_;
}

void position_channel::store(std::vector<model::partition> partitions) {
  const std::lock_guard lock(mutex_);
  BV_ASSERT(can_store_ && unstored_.empty(), "positions are stored one request at a time");
  unstored_ = std::move(partitions);
  wake();
}

bool position_channel::is_storing() const {
  const std::lock_guard lock(mutex_);
  return !unstored_.empty();
}

void position_channel::report_loss(error loss) {
  const std::lock_guard lock(mutex_);
  losses_.push_back(std::move(loss));
  wake();
}

void position_channel::set_lag(std::uint64_t records) {
  const std::lock_guard lock(mutex_);
  if (std::exchange(lag_records_, records) != records) wake();
}

void position_channel::set_wake(std::function<void()> wake) {
  const std::lock_guard lock(mutex_);
  wake_ = std::move(wake);
}

bool position_channel::publish(const model::state& state) {
  const std::lock_guard lock(mutex_);
  if (!is_table_used_ || is_read_due_ || (table_ && *table_ == state.partitions)) return false;
  table_ = std::make_shared<const partition_table>(state.partitions);
  return true;
}

void position_channel::start_read(entity_link& link) {
  const std::lock_guard lock(mutex_);
  // A position that this node has yet to store belongs in the table.
  if (!is_read_due_ || !unstored_.empty()) return;
  is_read_due_ = false;
  link.refresh();
}

void position_channel::start_store(entity_link& link, std::function<void()> on_stored) {
  std::unique_lock lock(mutex_);
  if (unstored_.empty() || !link.can_send()) return;
  const model::store_positions command{unstored_};
  lock.unlock();
  link.send(command, [this, on_stored = std::move(on_stored)](const auto& receipt) {
    if (!receipt) return;
    {
      const std::lock_guard stored_lock(mutex_);
      unstored_.clear();
    }
    on_stored();
  });
}

void position_channel::allow_storing() {
  const std::lock_guard lock(mutex_);
  can_store_ = true;
}

std::vector<error> position_channel::take_losses() {
  const std::lock_guard lock(mutex_);
  return std::exchange(losses_, {});
}

std::optional<std::uint64_t> position_channel::lag_records() const {
  const std::lock_guard lock(mutex_);
  return lag_records_;
}

}  // namespace bv::connector
