#include "tools/server/remote/handler_link.hpp"

#include <algorithm>
#include <utility>

#include "runtime/entities/entity.hpp"
#include "runtime/refusal.hpp"

namespace bv::remote {
namespace {

using decision = runtime::remote_type::decision;
using evolution = runtime::remote_type::evolution;

error handler_away(std::string why) {
  return {error_kind::unavailable, "handler_unavailable",
          "the handler of this type is not responding; nothing was done; retry with the same command id",
          std::move(why), runtime::passing_retry_after_ms};
}

error handler_busy() {
  return {error_kind::overloaded,
          "handler_busy",
          "the handler of this type is overloaded; nothing was done",
          {},
          runtime::passing_retry_after_ms};
}

std::size_t size_of(const decision& question) { return question.state.size() + question.command.size(); }

std::size_t size_of(const json_call& question) { return question.object.size(); }

/// How many of its events go with one call, and their size. A long history takes several.
std::pair<std::size_t, std::size_t> page_of(const evolution& question) {
  const auto count_max = std::min(question.events.size(), handler_link::events_per_call_max);
  std::size_t count = 0, size_bytes = 0;
  while (count < count_max && size_bytes < handler_link::batch_size_bytes_max)
    size_bytes += question.events[count++].size();
  return {count, size_bytes};
}

std::size_t size_of(const evolution& question) { return question.state.size() + page_of(question).second; }

/// See runtime::is_call_backoff().
error call_hangs(std::string why, std::chrono::milliseconds pause) {
  static_assert(hanging_calls::pause_min.count() > runtime::passing_retry_after_ms);
  return {error_kind::unavailable, "handler_unavailable",
          "the handler does not respond to this call for this entity; nothing was stored; retry later with the same "
          "command id",
          std::move(why), static_cast<int>(std::max(pause, hanging_calls::pause_min).count())};
}

std::string name_of_call(const handler_link::call& what) {
  if (const auto* const other = std::get_if<json_call>(&what.question)) return other->name;
  if (const auto* const history = std::get_if<evolution>(&what.question)) return "evolve of " + history->self.text();
  const auto& question = std::get<decision>(what.question);
  return runtime::describe_command(*what.of->whole, question.self, question.command);
}

}  // namespace

handler_link::~handler_link() {
  {
    const std::lock_guard lock(guard_);
    stopping_ = true;
  }
  stop_requested_.notify_all();
  for (auto* const each : {&batched_, &isolated_}) each->changed.notify_all();
  delayed_changed_.notify_all();
  for (auto* const thread : {&health_checks_, &delay_timer_})
    if (thread->joinable()) thread->join();
  for (auto* const each : {&batched_, &isolated_})
    for (auto& thread : each->threads) thread.join();
  for (const auto* const each : {&batched_, &isolated_})
    for (const auto& left : each->waiting) left.what.done(failure(handler_away("the node is stopping")));
  for (const auto& left : delayed_) left.second.what.done(failure(handler_away("the node is stopping")));
}

void handler_link::send(call what) {
  const auto size_bytes = std::visit([](const auto& question) { return size_of(question); }, what.question);
  submit({std::move(what), size_bytes, clock::now()});
}

void handler_link::submit(waiting_call next) {
  const auto now = clock::now();
  std::unique_lock lock(guard_);
  const auto* const suspect = hanging_.empty() ? nullptr : hanging_.find(name_of_call(next.what));
  auto& into = suspect ? isolated_ : batched_;
  std::optional<error> refused;
  if (suspect && now < suspect->blocked_until)
    refused = call_hangs({}, std::chrono::ceil<std::chrono::milliseconds>(suspect->blocked_until - now));
  else if (away_ && !under_way_.empty() && now - *under_way_.begin() > doubt_after)
    refused = away_;
  else if (into.waiting.size() >= waiting_max || waiting_size_bytes_ >= waiting_size_bytes_max)
    refused = handler_busy();
  if (refused) {
    lock.unlock();
    return next.what.done(failure(*std::move(refused)));
  }
  waiting_size_bytes_ += next.size_bytes;
  // Calls that only shared a batch with a hanging one go before those that are known to hang.
  const bool first = suspect && suspect->pause.count() == 0;
  into.waiting.insert(first ? into.waiting.begin() : into.waiting.end(), std::move(next));
  while (!stopping_ && into.threads.size() < how_.connections) into.threads.emplace_back([this, &into] { work(into); });
  lock.unlock();
  into.changed.notify_one();
}

void handler_link::submit_after(std::chrono::milliseconds pause, waiting_call next) {
  next.since = clock::now() + pause;
  if (pause.count() == 0) return submit(std::move(next));
  const std::lock_guard lock(guard_);
  if (!stopping_ && !delay_timer_.joinable()) delay_timer_ = std::thread([this] { submit_delayed_calls(); });
  const auto due = next.since;
  const auto added = delayed_.emplace(due, std::move(next));
  if (added == delayed_.begin()) delayed_changed_.notify_one();
}

void handler_link::submit_delayed_calls() {
  std::unique_lock lock(guard_);
  while (!stopping_) {
    if (delayed_.empty()) {
      delayed_changed_.wait(lock);
    } else if (const auto due = delayed_.begin()->first; clock::now() < due) {
      delayed_changed_.wait_until(lock, due);
    } else {
      auto first = delayed_.extract(delayed_.begin());
      lock.unlock();
      submit(std::move(first.mapped()));
      lock.lock();
    }
  }
}

void handler_link::work(lane& from) {
  http_client::connection line(
      to_.server, {.within = how_.timeout, .body_size_bytes_max = answer_size_bytes_max, .authority = how_.authority});
  bool line_is_old = false;
  std::unique_lock lock(guard_);
  while (true) {
    from.changed.wait(lock, [&] { return stopping_ || !from.waiting.empty(); });
    if (stopping_) return;
    lock.unlock();
    const bool sent = send_batch(from, line, line_is_old);
    lock.lock();
    if (sent) line_is_old = !away_;
  }
}

std::optional<handler_link::waiting_call> handler_link::take(lane& from) {
  while (true) {
    std::unique_lock lock(guard_);
    if (from.waiting.empty()) return std::nullopt;
    auto first = std::move(from.waiting.front());
    from.waiting.pop_front();
    waiting_size_bytes_ -= first.size_bytes;
    if (clock::now() - first.since <= how_.timeout * (first.since < hung_at_ ? held_up_timeouts_max : 1)) return first;
    lock.unlock();
    first.what.done(failure(handler_busy()));
  }
}

bool handler_link::send_batch(lane& from, http_client::connection& line, bool line_is_old) {
  batch calls([this] {
    const std::lock_guard lock(guard_);
    return std::exchange(next_id_, next_id_ + calls_per_batch_max);
  }());
  std::vector<waiting_call> sent;
  const auto count_max = &from == &isolated_ ? 1 : calls_per_batch_max;
  while (sent.size() < count_max && calls.size_bytes() < batch_size_bytes_max) {
    auto next = take(from);
    if (!next) break;
    auto& what = next->what;
    const auto* const history = std::get_if<evolution>(&what.question);
    if (history) next->events_sent = page_of(*history).first;
    result<void> added;
    if (const auto* const other = std::get_if<json_call>(&what.question))
      calls.add(*other, next->wide);
    else
      added = history ? calls.add(*what.of, *history, next->events_sent, next->wide)
                      : calls.add(*what.of, std::get<decision>(what.question), next->wide);
    if (added)
      sent.push_back(*std::move(next));
    else
      what.done(failure(added.error()));
  }
  if (sent.empty()) return false;

  std::unique_lock lock(guard_);
  // A handler that is still blocked by a suspected call would run the repeated one next, and never catch up.
  if (away_ && &from == &isolated_) {
    lock.unlock();
    if (const auto probed = probe(probe_timeout_max); !probed) {
      on_away(std::move(sent), probed.error().message);
      return true;
    }
    lock.lock();
  }
  const auto began = clock::now();
  const auto request = under_way_.insert(began);
  const bool was_away = away_.has_value();
  lock.unlock();
  const auto answer = exchange(line, line_is_old, calls.request(how_.manifest));
  lock.lock();
  under_way_.erase(request);
  if (!answer) {
    lock.unlock();
    on_no_answer(std::move(sent), answer.error(), began, was_away);
    return true;
  }
  on_answer();
  if (!hanging_.empty())
    for (const auto& answered : sent) hanging_.on_answered(name_of_call(answered.what));
  lock.unlock();
  auto outcomes = calls.read(*answer);
  for (std::size_t i = 0; i < sent.size(); ++i) go_on(std::move(sent[i]), std::move(outcomes[i]));
  return true;
}

void handler_link::on_answer() {
  away_.reset();
  healthy_ = true;
  answered_at_ = clock::now();
}

result<void> handler_link::probe(std::chrono::milliseconds timeout_max) {
  if (const std::lock_guard lock(guard_); stopping_)
    return failure(error_kind::unavailable, "stopping", "the node is stopping");
  http_client::connection line(to_.server, {.within = std::min(how_.timeout, timeout_max),
                                            .body_size_bytes_max = answer_size_bytes_max,
                                            .authority = how_.authority});
  BV_TRY(exchange(line, false, batch(0).request()));
  const std::lock_guard lock(guard_);
  on_answer();
  return {};
}

result<void> handler_link::health() {
  const std::lock_guard lock(guard_);
  if (!stopping_ && !health_checks_.joinable()) health_checks_ = std::thread([this] { check_health(); });
  if (healthy_) return {};
  return failure(error_kind::unavailable, "handler_unavailable", "the handler " + how_.name + " does not respond");
}

void handler_link::check_health() {
  std::unique_lock lock(guard_);
  do {
    const auto began = clock::now();
    if (healthy_ && !away_ && began - answered_at_ < idle_after) continue;
    lock.unlock();
    const auto probed = probe(health_timeout_max);
    lock.lock();
    if (probed || stopping_ || answered_at_ > began || !std::exchange(healthy_, false) || !how_.notes) continue;
    how_.notes({runtime::note_level::warning,
                "the handler " + how_.name + " fails its health check: " + probed.error().message});
  } while (!stop_requested_.wait_for(lock, health_interval, [this] { return stopping_; }));
}

void handler_link::on_no_answer(std::vector<waiting_call> sent, const error& why, clock::time_point began,
                                bool was_away) {
  std::unique_lock lock(guard_);
  const bool failed_first = std::exchange(failed_at_, clock::now()) < began && !was_away;
  lock.unlock();
  const bool timed_out = why.kind == error_kind::timeout;
  const bool handler_up = timed_out && probe(probe_timeout_max).has_value();
  const bool alone = sent.size() == 1;
  const auto first = name_of_call(sent.front().what);
  auto cause = why.message;
  hanging_calls::entry culprit;

  lock.lock();
  // A handler with one thread answers no probe while it hangs, so the request that silenced it is suspected too. Requests
  // that time out after that one have only waited for it.
  if (handler_up || (timed_out && !was_away)) {
    for (const auto& unanswered : sent) hanging_.suspect(name_of_call(unanswered.what));
    if (alone && (handler_up || failed_first)) culprit = hanging_.on_timeout(first, clock::now());
    cause += "; the request held " + first + (alone ? "" : " and " + std::to_string(sent.size() - 1) + " more calls");
  }
  const bool gives_up =
      culprit.timeouts >= json_call_timeouts_max && std::holds_alternative<json_call>(sent.front().what.question);
  if (gives_up) hanging_.on_failed(first);
  if (handler_up) hung_at_ = clock::now();
  lock.unlock();
  if (gives_up) {
    sent.front().what.done(failure(handler_failure("it has exceeded [remote] timeout_ms " +
                                                   std::to_string(culprit.timeouts) + " times; it must not block")));
    sent.clear();
  }
  if (!handler_up) return on_away(std::move(sent), cause);
  for (auto& unanswered : sent)
    alone ? unanswered.what.done(failure(call_hangs(cause, culprit.pause))) : submit(std::move(unanswered));
}

void handler_link::on_away(std::vector<waiting_call> sent, const std::string& cause) {
  std::unique_lock lock(guard_);
  away_ = handler_away(cause);
  failed_at_ = clock::now();
  // The calls that waited behind this request would only wait as long again.
  for (auto* const each : {&batched_, &isolated_})
    for (auto& behind : std::exchange(each->waiting, {})) sent.push_back(std::move(behind));
  waiting_size_bytes_ = 0;
  lock.unlock();
  for (const auto& unanswered : sent) unanswered.what.done(failure(handler_away(cause)));
}

result<std::string> handler_link::exchange(http_client::connection& line, bool line_is_old, std::string request) {
  const http_client::request post{.method = "POST", .target = to_.target, .json = std::move(request)};
  auto answer = line.ask(post);
  // Servers close connections that have rested. Every call may be sent twice.
  if (!answer && answer.error().code == "no_answer" && line_is_old) answer = line.ask(post);
  if (!answer) return failure(answer.error());
  if (answer->status != 200)
    return failure(error_kind::unavailable, "no_answer", "it responded with status " + std::to_string(answer->status));
  return std::move(answer->body);
}

void handler_link::go_on(waiting_call one, result<runtime::remote_outcome> said) {
  if (!said && said.error().code == needs_wide_id && !one.wide) {
    one.wide = true;
    return submit_after({}, std::move(one));
  }
  // It keeps its `since`, so it fails with `handler_busy` if the handler postpones it for too long.
  if (!said && said.error().code == postponed_result) return submit(std::move(one));
  auto* const other = std::get_if<json_call>(&one.what.question);
  if (said && other && other->next && !other->next->object.empty()) {
    auto next = std::exchange(*other->next, {});
    other->object = std::move(next.object);
    one.size_bytes = size_of(*other);
    return submit_after(next.pause, std::move(one));
  }
  auto* const history = std::get_if<evolution>(&one.what.question);
  if (!said || !history || one.events_sent == history->events.size()) return one.what.done(std::move(said));
  auto& events = history->events;
  events.erase(events.begin(), events.begin() + static_cast<std::ptrdiff_t>(one.events_sent));
  history->version += one.events_sent;
  history->state = std::move(said->state);
  send(std::move(one.what));
}

}  // namespace bv::remote
