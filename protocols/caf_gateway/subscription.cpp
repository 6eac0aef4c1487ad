#include "protocols/caf_gateway/subscription.hpp"

#include <atomic>
#include <mutex>
#include <utility>

#include "protocols/caf_gateway/limits.hpp"

namespace bv::caf_gateway {
namespace {

std::string cursor_and_envelope(const edge::told_event& event) {
  return to_text(event.after).append("\n").append(event.envelope);
}

}  // namespace

/// Shared with the hub's thread.
struct subscription::buffer {
  std::atomic<bool> closed{false};
  std::mutex mutex;
  std::vector<std::string> envelopes;
  std::size_t size_bytes = 0;
  std::optional<std::string> cursor;  ///< set while there is a batch to take
  std::optional<error> end;
};

class subscription::buffer_writer final : public edge::listener {
 public:
  buffer_writer(std::shared_ptr<buffer> shared, std::function<void()> on_ready)
      : buffer_(std::move(shared)), on_ready_(std::move(on_ready)) {}

  const edge::event_format& format() const override { return edge::format_by<cursor_and_envelope>(); }

  bool offer(std::string_view event) override {
    const std::lock_guard lock(buffer_->mutex);
    if (buffer_->end || buffer_->size_bytes >= limits::event_buffer_bytes_max) return false;
    const auto line_end = event.find('\n');
    buffer_->size_bytes += buffer_->envelopes.emplace_back(event.substr(line_end + 1)).size();
    advance(std::string(event.substr(0, line_end)));
    return true;
  }

  void still_at(const runtime::log_cursor& at) override {
    const std::lock_guard lock(buffer_->mutex);
    if (!buffer_->end) advance(to_text(at));
  }

  void end(const error& why) override {
    const std::lock_guard lock(buffer_->mutex);
    if (!buffer_->end) buffer_->end = why;
    on_ready_();
  }

  bool gone() const override { return buffer_->closed; }

 private:
  void advance(std::string cursor) {
    if (!std::exchange(buffer_->cursor, std::move(cursor))) on_ready_();
  }

  const std::shared_ptr<buffer> buffer_;
  const std::function<void()> on_ready_;
};

result<std::unique_ptr<subscription>> subscription::open(edge::door& door, const edge::clearance& events,
                                                         const runtime::log_cursor& after,
                                                         std::function<void()> on_ready) {
  std::unique_ptr<subscription> opened(new subscription(std::make_shared<buffer>()));
  BV_TRY(door.listen(events, after, [&](std::function<void()> changed) {
    opened->notify_hub_ = std::move(changed);
    return std::make_unique<buffer_writer>(opened->buffer_, std::move(on_ready));
  }));
  return opened;
}

subscription::~subscription() {
  buffer_->closed = true;
  notify_hub_();
}

std::optional<result<event_batch>> subscription::take() {
  std::unique_lock lock(buffer_->mutex);
  if (!buffer_->cursor) {
    if (buffer_->end) return result<event_batch>(failure(*buffer_->end));
    return std::nullopt;
  }
  event_batch batch{std::exchange(buffer_->envelopes, {}), *std::exchange(buffer_->cursor, std::nullopt)};
  buffer_->size_bytes = 0;
  lock.unlock();
  notify_hub_();
  return batch;
}

void subscription::end(const error& why) {
  if (buffer_->closed.exchange(true)) return;
  std::unique_lock lock(buffer_->mutex);
  buffer_->envelopes.clear();
  buffer_->cursor.reset();
  buffer_->end = why;
  lock.unlock();
  notify_hub_();
}

}  // namespace bv::caf_gateway
