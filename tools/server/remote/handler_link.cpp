#include "tools/server/remote/handler_link.hpp"

#include <algorithm>
#include <utility>

#include "actors/runtime/refusal.hpp"
#include "tools/server/remote/batch.hpp"

namespace bv::remote {
namespace {

using decision = runtime::remote_type::decision;
using evolution = runtime::remote_type::evolution;

error handler_away(std::string why) {
  return {error_kind::unavailable, "handler_unavailable",
          "the handler of this type does not answer; nothing was done; ask again, with the same command id",
          std::move(why), runtime::passing_retry_after_ms};
}

error handler_busy() {
  return {error_kind::overloaded,
          "handler_busy",
          "the handler of this type does not keep up; nothing was done",
          {},
          runtime::passing_retry_after_ms};
}

std::size_t size_of(const decision& question) { return question.state.size() + question.command.size(); }

/// How many of its events go with one call, and their size. A long history takes several.
std::pair<std::size_t, std::size_t> page_of(const evolution& question) {
  const auto count_max = std::min(question.events.size(), handler_link::events_per_call_max);
  std::size_t count = 0, size_bytes = 0;
  while (count < count_max && size_bytes < handler_link::batch_size_bytes_max)
    size_bytes += question.events[count++].size();
  return {count, size_bytes};
}

std::size_t size_of(const evolution& question) { return question.state.size() + page_of(question).second; }

}  // namespace

handler_link::~handler_link() {
  {
    const std::lock_guard lock(guard_);
    stopping_ = true;
  }
  changed_.notify_all();
  for (auto& thread : threads_) thread.join();
  for (const auto& one : waiting_) one.what.done(failure(handler_away("the node is stopping")));
}

void handler_link::send(call what) {
  const auto size_bytes = std::visit([](const auto& question) { return size_of(question); }, what.question);
  const auto now = clock::now();
  std::unique_lock lock(guard_);
  std::optional<error> refused;
  if (away_ && !under_way_.empty() && now - *under_way_.begin() > doubt_after)
    refused = away_;
  else if (waiting_.size() >= waiting_max || waiting_size_bytes_ >= waiting_size_bytes_max)
    refused = handler_busy();
  if (refused) {
    lock.unlock();
    return what.done(failure(*std::move(refused)));
  }
  waiting_.push_back({std::move(what), size_bytes, now});
  waiting_size_bytes_ += size_bytes;
  while (!stopping_ && threads_.size() < how_.connections) threads_.emplace_back([this] { work(); });
  lock.unlock();
  changed_.notify_one();
}

void handler_link::work() {
  http_client::connection line(
      to_.server, {.within = how_.timeout, .body_size_bytes_max = answer_size_bytes_max, .authority = how_.authority});
  bool line_is_old = false;
  std::unique_lock lock(guard_);
  while (true) {
    changed_.wait(lock, [this] { return stopping_ || !waiting_.empty(); });
    if (stopping_) return;
    lock.unlock();
    const bool sent = send_batch(line, line_is_old);
    lock.lock();
    if (sent) line_is_old = !away_;
  }
}

std::optional<handler_link::waiting_call> handler_link::take() {
  const std::lock_guard lock(guard_);
  if (waiting_.empty()) return std::nullopt;
  auto first = std::move(waiting_.front());
  waiting_.pop_front();
  waiting_size_bytes_ -= first.size_bytes;
  return first;
}

bool handler_link::send_batch(http_client::connection& line, bool line_is_old) {
  batch calls([this] {
    const std::lock_guard lock(guard_);
    return std::exchange(next_id_, next_id_ + calls_per_batch_max);
  }());
  std::vector<waiting_call> sent;
  while (sent.size() < calls_per_batch_max && calls.size_bytes() < batch_size_bytes_max) {
    auto next = take();
    if (!next) break;
    auto& what = next->what;
    const auto* const history = std::get_if<evolution>(&what.question);
    if (history) next->events_sent = page_of(*history).first;
    const auto added = clock::now() - next->since > how_.timeout ? result<void>(failure(handler_busy()))
                       : history                                 ? calls.add(*what.of, *history, next->events_sent)
                                 : calls.add(*what.of, std::get<decision>(what.question));
    if (added)
      sent.push_back(*std::move(next));
    else
      what.done(failure(added.error()));
  }
  if (sent.empty()) return false;

  std::unique_lock lock(guard_);
  const auto began = under_way_.insert(clock::now());
  lock.unlock();
  const auto answer = exchange(line, line_is_old, calls.request());
  lock.lock();
  under_way_.erase(began);
  away_ = answer ? std::nullopt : std::optional(answer.error());
  if (!answer) {
    // Those who have waited behind it would only wait as long again.
    for (auto& one : std::exchange(waiting_, {})) sent.push_back(std::move(one));
    waiting_size_bytes_ = 0;
    lock.unlock();
    for (const auto& one : sent) one.what.done(failure(answer.error()));
    return true;
  }
  lock.unlock();
  auto outcomes = calls.read(*answer);
  for (std::size_t i = 0; i < sent.size(); ++i) go_on(std::move(sent[i]), std::move(outcomes[i]));
  return true;
}

result<std::string> handler_link::exchange(http_client::connection& line, bool line_is_old, std::string request) {
  const http_client::request post{.method = "POST", .target = to_.target, .json = std::move(request)};
  auto answer = line.ask(post);
  // Servers close connections that have rested. A handler keeps nothing, so it may be asked twice.
  if (!answer && answer.error().code == "no_answer" && line_is_old) answer = line.ask(post);
  if (!answer) return failure(handler_away(answer.error().message));
  if (answer->status != 200) return failure(handler_away("it answers with status " + std::to_string(answer->status)));
  return std::move(answer->body);
}

void handler_link::go_on(waiting_call one, result<runtime::remote_outcome> said) {
  auto* const history = std::get_if<evolution>(&one.what.question);
  if (!said || !history || one.events_sent == history->events.size()) return one.what.done(std::move(said));
  auto& events = history->events;
  events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(one.events_sent));
  history->version += one.events_sent;
  history->state = std::move(said->state);
  send(std::move(one.what));
}

}  // namespace bv::remote
