#include "protocols/http/core/mailbox.hpp"

#include <utility>

#include "base/threads/inline_turns.hpp"
#include "protocols/http/core/handler.hpp"
#include "protocols/http/core/recipient.hpp"

namespace bv::http {

void mailbox::push(delivery item) {
  const std::lock_guard lock(guard_);
  if (closed_) return;
  items_.push_back(std::move(item));
  if (items_.size() > 1) return;
  first_is_inline_ = !may_block() && inline_turns::accepts() && items_.front().make;
  // Under the lock, so that close() knows that nobody is in there any more.
  if (!first_is_inline_) return wake_();
  inline_turns::defer([self = shared_from_this()](std::size_t) {
    self->deliver_or_wake();
    return std::size_t{0};
  });
}

void mailbox::deliver_or_wake() {
  std::unique_lock lock(guard_);
  if (!std::exchange(first_is_inline_, false) || items_.empty()) return;
  if (items_.size() > 1) return wake_();
  std::unique_lock loop(loop_mutex_, std::try_to_lock);
  if (!loop.owns_lock()) return wake_();
  if (!items_.front().to->delivers_inline()) {
    loop.unlock();
    return wake_();
  }
  const auto item = std::move(items_.front());
  items_.clear();
  lock.unlock();  // delivering may push; the loop cannot end while its mutex is held
  item.to->deliver(item.sequence, item.make);
}

std::vector<delivery> mailbox::take() {
  std::vector<delivery> taken;
  const std::lock_guard lock(guard_);
  taken.swap(items_);
  items_.reserve(taken.size());
  return taken;
}

void mailbox::close() {
  std::vector<delivery> dropped;  // destroyed outside the lock: the last owner of an exchange may push
  const std::lock_guard lock(guard_);
  closed_ = true;
  dropped.swap(items_);
}

exchange::~exchange() {
  if (answered_.load(std::memory_order_relaxed)) return;
  auto* const who = who_.get();  // which lives as long as what is delivered to it
  box_->push({std::move(who_), sequence_, [who] {
                return who->asked.problem_of(
                    {error_kind::internal, "unanswered", "the request was abandoned without a response", {}});
              }});
}

void exchange::send(std::function<response()> make) {
  if (answered_.exchange(true)) return;
  box_->push({std::move(who_), sequence_, std::move(make)});
}

void exchange::known_as(std::string_view correlation, std::string_view trace, bool is_recorded) {
  who_->asked.correlation = correlation;
  who_->asked.trace = trace;
  who_->asked.is_recorded = is_recorded;
}

void responder::known_as(std::string_view correlation, std::string_view trace, bool is_recorded) const {
  about_->known_as(correlation, trace, is_recorded);
}

void responder::send(response answer) const {
  // std::function wants a copyable callable; it is called once, so the answer can be moved out.
  about_->send([kept = std::move(answer)]() mutable { return std::move(kept); });
}

void responder::send(std::function<response()> make) const { about_->send(std::move(make)); }

}  // namespace bv::http
