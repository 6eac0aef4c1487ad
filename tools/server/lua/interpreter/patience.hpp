#pragma once

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <utility>

#include "base/backoff.hpp"
#include "base/result.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/tasks.hpp"

namespace bv::repl {

/// How long a script's call is asked again before its error reaches the script.
inline constexpr std::chrono::seconds answer_patience{10};
inline constexpr backoff request_backoff{std::chrono::milliseconds{5}, std::chrono::milliseconds{500}};

/// Whether asking again may help. Commands have ids, so it never does harm.
inline bool worth_another(const error& why) {
  return why.kind == error_kind::overloaded || why.kind == error_kind::unavailable || why.kind == error_kind::timeout;
}

/// One question to the node, asked again while that may help and there is time. The
/// node answers on a thread of its own; what it says is dealt with on the script's.
template <class Answer>
class patient_call : public std::enable_shared_from_this<patient_call<Answer>> {
 public:
  using handler = std::function<void(result<Answer>)>;
  using sender = std::function<void(handler)>;
  using reader = std::function<int(lua_State*, const Answer&)>;

  patient_call(tasks& around, sender send, reader read)
      : around_(around), mail_(around.mail()), send_(std::move(send)), read_(std::move(read)) {}

  shared_awaited start() {
    send();
    return waiting_;
  }

 private:
  void send() {
    send_([self = this->shared_from_this()](result<Answer> outcome) {
      self->mail_->post([self, outcome = std::move(outcome)] { self->answered(outcome); });
    });
  }

  void answered(const result<Answer>& outcome) {
    if (chunk_ != around_.chunk()) return;  // who asked has ended
    const auto now = around_.now();
    if (!outcome && worth_another(outcome.error())) {
      const auto wish = std::chrono::milliseconds(outcome.error().retry_after_ms);
      const auto pause = std::max<duration>(wish, request_backoff.after(++failures_));
      if (now + pause < until_) return around_.after(now + pause, [self = this->shared_from_this()] { self->send(); });
    }
    around_.finish(*waiting_, [outcome, read = std::move(read_)](lua_State* in) {
      if (!outcome) raise(in, outcome.error());
      return read(in, *outcome);
    });
  }

  tasks& around_;
  const std::shared_ptr<inbox> mail_;  ///< an answer may come when the session has gone
  const sender send_;
  reader read_;
  const std::uint64_t chunk_ = around_.chunk();
  const steady_time until_ = around_.now() + answer_patience;
  std::uint64_t failures_ = 0;
  const shared_awaited waiting_ = std::make_shared<awaited>();
};

/// Asks, and gives the script what `read` pushes. For a C function to return.
template <class Answer>
int ask_patiently(lua_State* in, tasks& around, typename patient_call<Answer>::sender send,
                  typename patient_call<Answer>::reader read) {
  return around.wait(in, std::make_shared<patient_call<Answer>>(around, std::move(send), std::move(read))->start());
}

}  // namespace bv::repl
