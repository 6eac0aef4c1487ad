#include "protocols/websocket/outlet.hpp"

#include <utility>

#include "protocols/websocket/deflate.hpp"

namespace bv::websocket {

void outlet::wake_locked() {
  if (box_ && !std::exchange(woken_, true)) box_->push({who_, 0, {}});
}

bool outlet::offer(std::string_view own, std::string_view shared, bool packed, urgency how, std::atomic<bool>& over,
                   opcode of) {
  const std::lock_guard lock(guard_);
  if (closing_ || (how == urgency::last_word ? over.exchange(true) : over.load())) return false;
  const auto waiting = pending_.size() + taken_, size = own.size() + shared.size();
  if (how == urgency::droppable && waiting + size > waiting_bytes_max_ / 2) return false;
  if (how == urgency::can_wait && waiting > 0 && waiting + size > waiting_bytes_max_) {
    starved_ = true;
    return false;
  }
  append_frame_head(pending_, of, size, packed);
  pending_.append(own).append(shared);
  wake_locked();
  return true;
}

void outlet::post(std::function<void()> job) {
  const std::lock_guard lock(guard_);
  if (!box_) return;
  jobs_.push_back(std::move(job));
  wake_locked();
}

void outlet::send(std::string_view payload, opcode of) {
  constexpr std::size_t packed_size_bytes_min = 256;  // a control frame never has so many
  std::string packed;
  if (packs_ && payload.size() >= packed_size_bytes_min) payload = packed = pack(payload);
  const std::lock_guard lock(guard_);
  if (closing_) return;
  append_frame_head(pending_, of, payload.size(), !packed.empty());
  pending_ += payload;
  closing_ = of == opcode::close;
}

void outlet::close(close_code code, std::string_view reason) {
  if (code == close_code::none) return send({}, opcode::close);
  const auto number = static_cast<unsigned>(code);
  send(std::string{static_cast<char>(number >> 8), static_cast<char>(number)}.append(reason), opcode::close);
}

void outlet::bind(std::shared_ptr<http::mailbox> box, std::shared_ptr<http::recipient> who) {
  const std::lock_guard lock(guard_);
  box_ = std::move(box);
  who_ = std::move(who);
}

std::vector<std::function<void()>> outlet::take_jobs() {
  const std::lock_guard lock(guard_);
  woken_ = false;
  return std::exchange(jobs_, {});
}

bool outlet::take(std::string& into) {
  constexpr std::size_t kept_bytes_max = 1024;  // ten thousand may be idle
  into.clear();
  if (into.capacity() > kept_bytes_max) std::string().swap(into);
  const std::lock_guard lock(guard_);
  if (!pending_.empty()) into.swap(pending_);
  taken_ = into.size();
  return taken_ == 0 && std::exchange(starved_, false);
}

bool outlet::overfull() const {
  const std::lock_guard lock(guard_);
  return pending_.size() + taken_ > 2 * waiting_bytes_max_;
}

void outlet::end() {
  std::vector<std::function<void()>> dropped;  // destroyed outside the lock
  const std::lock_guard lock(guard_);
  closing_ = true;
  dropped.swap(jobs_);
  std::string().swap(pending_);
  box_.reset();
  who_.reset();
}

}  // namespace bv::websocket
