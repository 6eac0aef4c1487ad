#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

namespace bv::amqp {

/// The messages that a channel has published and that the broker has not confirmed. Their tags count from 1. The broker
/// confirms in any order, either one message or all up to a tag.
template <class Message>
class confirm_window {
 public:
  void add(Message published) { messages_.emplace_back(std::move(published)); }
  [[nodiscard]] bool empty() const { return messages_.empty(); }

  /// Calls `confirmed` for each message that this confirm is the first to cover.
  template <class Handler>
  void confirm(std::uint64_t tag, bool multiple, Handler confirmed) {
    if (multiple && tag == 0) tag = first_tag_ + messages_.size() - 1;  // "all so far"
    if (tag < first_tag_ || tag - first_tag_ >= messages_.size()) return;
    const auto last = static_cast<std::size_t>(tag - first_tag_);
    for (std::size_t i = multiple ? 0 : last; i <= last; ++i) {
      if (messages_[i]) confirmed(*messages_[i]);
      messages_[i].reset();
    }
    for (; !messages_.empty() && !messages_.front(); ++first_tag_) messages_.pop_front();
  }

  /// The oldest unconfirmed message that matches, or null.
  template <class Predicate>
  Message* find(Predicate matches) {
    const auto found = std::ranges::find_if(messages_, [&](const auto& entry) { return entry && matches(*entry); });
    return found == messages_.end() ? nullptr : &**found;
  }

 private:
  std::deque<std::optional<Message>> messages_;
  std::uint64_t first_tag_ = 1;
};

}  // namespace bv::amqp
