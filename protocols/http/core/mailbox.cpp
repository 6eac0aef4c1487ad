#include "protocols/http/core/mailbox.hpp"

#include "protocols/http/core/handler.hpp"
#include "protocols/http/core/recipient.hpp"

namespace bv::http {

void mailbox::push(delivery item) {
  const std::lock_guard lock(guard_);
  if (closed_) return;
  items_.push_back(std::move(item));
  // Under the lock, so that close() knows that nobody is in there any more.
  if (items_.size() == 1) wake_();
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
