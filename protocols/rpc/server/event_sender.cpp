#include "protocols/rpc/server/event_sender.hpp"

#include <atomic>
#include <utility>

#include "protocols/rpc/wire_values.hpp"

namespace bv::rpc {

class event_sender::allowance {
 public:
  explicit allowance(std::size_t pages) : left_(static_cast<int>(pages)) {}

  enum class answer { take, close, closed };
  /// For one more page. The first that is too many closes: from then on there would be a gap.
  answer ask() {
    int left = left_;
    while (left >= 0)
      if (left_.compare_exchange_weak(left, left - 1)) return left > 0 ? answer::take : answer::close;
    return answer::closed;
  }
  /// A page has been told.
  void give_back() {
    int left = left_;
    while (left >= 0 && !left_.compare_exchange_weak(left, left + 1)) {
    }
  }

 private:
  std::atomic<int> left_;  // -1: closed
};

event_sender::event_sender(event_loop& loop, std::shared_ptr<node_client> node, follow_request what,
                           wire::Follower::Client to, const limits& bounds)
    : loop_(loop),
      node_(std::move(node)),
      what_(std::move(what)),
      to_(kj::mv(to)),
      pages_waiting_max_(bounds.pages_waiting_max) {}

void event_sender::begin() {
  resting_ = false;
  const auto round = ++round_;
  allowed_ = std::make_shared<allowance>(pages_waiting_max_);
  following_ = node_->follow(
      what_, [weak = weak_from_this(), round, box = loop_.box(), allowed = allowed_](result<followed_events> got) {
        const auto may = got ? allowed->ask() : allowance::answer::take;
        if (may == allowance::answer::closed) return;
        box->post([weak, round, may, got = std::move(got)]() mutable {
          const auto still_there = weak.lock();
          if (!still_there) return;
          may == allowance::answer::take ? still_there->take(round, std::move(got)) : still_there->rest(round);
        });
      });
}

void event_sender::take(std::uint64_t round, result<followed_events> got) {
  if (round != round_) return;
  if (got) {
    what_.after = got->cursor;
    waiting_.push_back(*std::move(got));
  } else {
    end_ = std::move(got).error();
  }
  tell();
}

/// He is slow: from behind what waits the log is read again when he has heard that.
void event_sender::rest(std::uint64_t round) {
  if (round != round_) return;
  resting_ = true;
  following_.reset();
  tell();
}

void event_sender::tell() {
  if (std::exchange(telling_, true)) return;
  told_ = kj::evalLater([this] { return tell_what_waits(); }).eagerlyEvaluate([this](const kj::Exception&) {
    // He is gone, or refuses to hear more; he may still hold on to us.
    ++round_;
    waiting_.clear();
    following_.reset();
  });
}

kj::Promise<void> event_sender::tell_what_waits() {
  if (!waiting_.empty()) {
    const auto page = std::move(waiting_.front());
    waiting_.pop_front();
    return send(page).then([this] {
      allowed_->give_back();
      return tell_what_waits();
    });
  }
  if (end_) {
    auto last = to_.endedRequest();
    write(*end_, last.initWhy());
    return last.send().ignoreResult();  // `telling_` stays: nothing comes after it
  }
  telling_ = false;
  if (resting_) begin();
  return kj::READY_NOW;
}

kj::Promise<void> event_sender::send(const followed_events& page) {
  auto call = to_.eventsRequest();
  write(page.events, call.initEvents(static_cast<unsigned>(page.events.size())));
  call.setCursor(page.cursor);
  return call.send().ignoreResult();
}

}  // namespace bv::rpc
