// An event's message has two parts: type and id, which are one listener's, and the rest, which the hub makes once for all.
// Packed it is the same: the first part goes as a stored block before what was deflated once.
#include "protocols/websocket/subscription.hpp"

#include <mutex>
#include <optional>
#include <utility>

#include "protocols/websocket/deflate.hpp"
#include "protocols/websocket/messages.hpp"

namespace bv::websocket {
namespace {

std::string cursor_member(const runtime::log_cursor& at) { return R"(,"cursor":")" + to_text(at) + '"'; }

std::string plain_rest(const edge::told_event& event) {
  return cursor_member(event.after).append(R"(,"event":)").append(event.envelope) += '}';
}

std::string packed_rest(const edge::told_event& event) { return pack(plain_rest(event)); }

}  // namespace

/// With the hub's thread.
struct subscription::shared {
  shared(std::shared_ptr<outlet> out, std::string_view name) : to(std::move(out)), id(name) {}

  const std::shared_ptr<outlet> to;
  const std::string id;
  std::atomic<bool> over{false};
  std::mutex guard;
  std::optional<edge::caller> who;  ///< guarded: a new hello replaces it

  bool is_authorized() {
    const std::lock_guard lock(guard);
    return who && !who->lapsed(who->expires_at() == timestamp{} ? timestamp{} : edge::machine_time());
  }
};

class subscription::ear final : public edge::listener {
 public:
  explicit ear(std::shared_ptr<shared> of)
      : of_(std::move(of)), packs_(of_->to->packs()), head_(message_head("event", of_->id)) {
    if (packs_) head_ = as_stored_block(head_);
  }

  const edge::event_format& format() const override {
    return packs_ ? edge::format_by<packed_rest>() : edge::format_by<plain_rest>();
  }
  bool offer(std::string_view rest) override { return tell(head_, rest, packs_, outlet::urgency::can_wait); }
  void still_at(const runtime::log_cursor& at) override {
    tell(message_head("position", of_->id), cursor_member(at) + '}', false, outlet::urgency::droppable);
  }
  void notice(std::string_view rest) override {
    tell(message_head("notice", of_->id), rest, false, outlet::urgency::droppable);
  }
  void signal(std::string_view json) override {
    tell(message_head("notice", of_->id) + ',', json.substr(1), false, outlet::urgency::droppable);
  }
  void end(const error& why) override {
    of_->to->offer(error_message(of_->id, why), {}, false, outlet::urgency::last_word, of_->over);
  }
  bool gone() const override { return of_->over; }

 private:
  bool tell(std::string_view head, std::string_view rest, bool packed, outlet::urgency how) {
    return of_->is_authorized() && of_->to->offer(head, rest, packed, how, of_->over);
  }

  const std::shared_ptr<shared> of_;
  const bool packs_;
  std::string head_;
};

subscription::subscription(std::shared_ptr<outlet> to, std::string_view id)
    : shared_(std::make_shared<shared>(std::move(to), id)) {}

subscription::~subscription() { end(); }

void subscription::end() {
  shared_->over = true;
  go_on();
}

result<void> subscription::begin(edge::door& in, const edge::clearance& of, const runtime::log_cursor& after,
                                 bool resumed) {
  return in.listen(of, after, [&](std::function<void()> changed) {
    changed_ = std::move(changed);
    shared_->to->send(message_head("subscribed", shared_->id) + cursor_member(after) +
                      (resumed ? R"(,"resumed":true})" : R"(,"resumed":false})"));
    return std::make_unique<ear>(shared_);
  });
}

void subscription::go_on() const {
  if (changed_) changed_();
}

void subscription::send_as(edge::caller who) {
  std::unique_lock lock(shared_->guard);
  shared_->who = std::move(who);
  lock.unlock();
  go_on();
}

bool subscription::ended() const { return shared_->over; }

}  // namespace bv::websocket
