#include "tools/server/lua/interpreter/event_stream.hpp"

#include <utility>
#include <vector>

#include "tools/server/lua/interpreter/patience.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"

namespace bv::repl {
namespace {

/// Before a stream that broke is asked for again.
constexpr std::chrono::milliseconds pause_after_break{100};

int nothing(lua_State*) { return 0; }

}  // namespace

event_stream::event_stream(rpc::node_client& node, tasks& around, std::vector<runtime::event_interest> wanted,
                           std::string only)
    : node_(node), around_(around), mail_(around.mail()), wanted_(std::move(wanted)), only_(std::move(only)) {}

shared_awaited event_stream::start() {
  chunk_ = around_.chunk();
  const auto beginning = beginning_ = std::make_shared<awaited>();
  follow();
  return beginning;
}

void event_stream::follow() {
  // First, and not under the lock: it may wait for take_in(),
  // which must not take in what the next one will bring again.
  following_.reset();
  retries_in_ = 0;
  std::string after;
  {
    const std::lock_guard lock(mutex_);
    after = cursor_;
    paused_ = false;
    broken_.reset();
  }
  following_ = node_.follow({wanted_, std::move(after)}, [weak = weak_from_this()](result<rpc::followed_events> seen) {
    if (const auto self = weak.lock()) self->take_in(std::move(seen));
  });
}

void event_stream::take_in(result<rpc::followed_events> seen) {
  {
    const std::lock_guard lock(mutex_);
    if (paused_ || broken_) return;
    if (!seen) {
      broken_ = std::move(seen).error();
    } else {
      for (auto& one : seen->events)
        if (only_.empty() || one.entity.text() == only_) waiting_.push_back(std::move(one));
      cursor_ = std::move(seen->cursor);
      begun_ = true;
      paused_ = waiting_.size() >= waiting_max;
    }
  }
  mail_->post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->look();
  });
}

void event_stream::look() {
  if (chunk_ != around_.chunk()) beginning_ = waiter_ = nullptr;  // who waited has ended
  if (waiter_ && waiter_->outcome) waiter_.reset();               // it was too late
  std::optional<runtime::logged_event> next;
  std::optional<error> broken;
  bool begun = false, go_on = false;
  {
    const std::lock_guard lock(mutex_);
    begun = begun_;
    broken = broken_;
    if (waiter_ && !waiting_.empty()) {
      next = std::move(waiting_.front());
      waiting_.pop_front();
    }
    go_on = paused_ && waiting_.empty();
  }
  if (begun && beginning_) around_.finish(*std::exchange(beginning_, nullptr), nothing);
  if (next)
    around_.finish(*std::exchange(waiter_, nullptr),
                   [push = std::move(push_), next = *std::move(next)](lua_State* in) { return push(in, &next); });
  if (go_on) return follow();
  if (!broken) return;
  if (worth_another(*broken)) {
    if (std::exchange(retries_in_, around_.chunk()) == around_.chunk()) return;
    around_.after(around_.now() + pause_after_break, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->follow();
    });
    return;
  }
  const auto fail = [&](shared_awaited& who) {
    if (who) around_.finish(*std::exchange(who, nullptr), [why = *broken](lua_State* in) -> int { raise(in, why); });
  };
  fail(beginning_);
  fail(waiter_);
}

shared_awaited event_stream::next(steady_time at_most, event_reader push) {
  chunk_ = around_.chunk();
  const auto waiter = waiter_ = std::make_shared<awaited>();
  push_ = std::move(push);
  around_.at_latest(waiter, at_most, [push = push_](lua_State* in) { return push(in, nullptr); });
  look();
  return waiter;
}

// --- Changes
// ----------------------------------------------------------------------------------------------------------------------------------

struct change_feed::type_feed : std::enable_shared_from_this<type_feed> {
  struct waiter {
    std::string key;
    std::uint64_t version = 0;
    shared_awaited what;
  };

  explicit type_feed(tasks& to) : around(to), mail(to.mail()) {}

  tasks& around;
  const std::shared_ptr<inbox> mail;
  std::shared_ptr<void> following;
  std::vector<shared_awaited> beginners;
  std::vector<waiter> waiters;

  std::mutex mutex;
  std::unordered_map<std::string, std::uint64_t> versions;  ///< of the entities that are asked about
  bool begun = false, ended = false;

  void take_in(const result<rpc::followed_events>& seen) {
    {
      const std::lock_guard lock(mutex);
      begun = true;
      ended = !seen;
      if (seen)
        for (const auto& one : seen->events)
          if (const auto asked = versions.find(one.entity.text()); asked != versions.end()) asked->second = one.version;
    }
    mail->post([weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->look();
    });
  }

  void look() {
    std::vector<shared_awaited> there;
    {
      const std::lock_guard lock(mutex);
      if (begun) there = std::exchange(beginners, {});
      std::erase_if(waiters, [&](const waiter& one) {
        const auto known = versions.find(one.key);
        if (!ended && (known == versions.end() || known->second <= one.version)) return false;
        there.push_back(one.what);
        return true;
      });
    }
    for (const auto& one : there)
      if (!one->outcome) around.finish(*one, nothing);
  }
};

change_feed::change_feed(rpc::node_client& node, tasks& around) : node_(node), around_(around) {}

change_feed::~change_feed() = default;

shared_awaited change_feed::follow(const entity_key& key) {
  auto& feed = by_type_[std::string(key.type())];
  bool ended = false;
  if (feed) {
    const std::lock_guard lock(feed->mutex);
    ended = feed->ended;
  }
  auto beginning = std::make_shared<awaited>();
  const bool fresh = !feed || ended;
  if (fresh) feed = std::make_shared<type_feed>(around_);
  {
    const std::lock_guard lock(feed->mutex);
    feed->versions.try_emplace(key.text(), 0);
  }
  feed->beginners.push_back(beginning);
  if (fresh)
    feed->following = node_.follow({{{std::string(key.type()), {}}}, {}},
                                   [weak = std::weak_ptr(feed)](const result<rpc::followed_events>& seen) {
                                     if (const auto self = weak.lock()) self->take_in(seen);
                                   });
  feed->look();
  return beginning;
}

shared_awaited change_feed::beyond(const entity_key& key, std::uint64_t version, steady_time at_most) {
  auto waiting = std::make_shared<awaited>();
  const auto feed = by_type_.find(key.type());
  around_.at_latest(waiting, at_most, nothing);
  if (feed != by_type_.end()) {
    feed->second->waiters.push_back({key.text(), version, waiting});
    feed->second->look();
  }
  return waiting;
}

void change_feed::clear() { by_type_.clear(); }

}  // namespace bv::repl
