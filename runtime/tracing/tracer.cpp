#include "runtime/tracing/tracer.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "runtime/random.hpp"

namespace bv::runtime {

/// A generator for each ID needs no lock, and takes no numbers from the generators of other code.
std::uint64_t tracer::next_id() {
  const auto count = ids_drawn_.fetch_add(1, std::memory_order_relaxed);
  return std::max<std::uint64_t>(random_source(random_source(options_.seed).next() + count).next(), 1);
}

request_trace tracer::start_request(std::string_view remote_traceparent, span_kind kind) {
  const auto parent = parse_traceparent(remote_traceparent);
  auto context = parent ? *parent : trace_context{{next_id(), next_id()}, 0, sampled_flag};
  context.span_id = next_id();
  if (!options_.enabled) return {to_traceparent(context), nullptr};
  if (options_.sampling.samples(context.trace_id, parent)) {
    context.flags |= sampled_flag;
    return {to_traceparent(context), start_as(context, parent ? parent->span_id : 0, {}, kind)};
  }
  context.flags &= static_cast<std::uint8_t>(~sampled_flag);
  return {to_traceparent(context), nullptr};
}

open_span tracer::start_child(std::string_view parent_trace, std::string name, span_kind kind) {
  if (!records(parent_trace)) return nullptr;
  const auto parent = parse_traceparent(traceparent_in(parent_trace));
  if (!parent) return nullptr;
  auto started = start_as(child_context(*parent, next_id()), parent->span_id, std::move(name), kind);
  started->tracestate = tracestate_in(parent_trace);
  return started;
}

open_span tracer::start_as(const trace_context& context, std::uint64_t parent_id, std::string name,
                           span_kind kind) const {
  auto started = std::make_shared<span>();
  started->context = context;
  started->parent_id = parent_id;
  started->kind = kind;
  started->name = std::move(name);
  started->start = time_.now();
  return started;
}

void tracer::finish(open_span ended) {
  if (!ended) return;
  // The clock can step backwards, and the start may come from another node's clock.
  ended->end = std::max(ended->end == timestamp{} ? time_.now() : ended->end, ended->start);
  finished_span evicted;  // freed after the lock is released
  const std::scoped_lock lock(mutex_);
  ++finished_;
  if (queue_.size() < options_.queued_spans_max) {
    queue_.push_back(ended);
    if (notify_ && queue_.size() == notify_count_) notify_();
  } else if (options_.queued_spans_max > 0) {
    ++dropped_;
  }
  recent_.push_back(std::move(ended));
  if (recent_.size() <= options_.recent_spans_max) return;
  evicted = std::move(recent_.front());
  recent_.pop_front();
}

bool tracer::keeps_tracestate() const {
  const std::scoped_lock lock(mutex_);
  return !tracestate_condition_ || tracestate_condition_();
}

void tracer::keep_tracestate_if(std::function<bool()> condition) {
  const std::scoped_lock lock(mutex_);
  tracestate_condition_ = std::move(condition);
}

std::vector<finished_span> tracer::take(std::size_t count_max) {
  const std::scoped_lock lock(mutex_);
  const auto end = queue_.begin() + static_cast<std::ptrdiff_t>(std::min(count_max, queue_.size()));
  std::vector<finished_span> taken(std::make_move_iterator(queue_.begin()), std::make_move_iterator(end));
  queue_.erase(queue_.begin(), end);
  return taken;
}

void tracer::notify_at(std::size_t count, std::function<void()> notify) {
  const std::scoped_lock lock(mutex_);
  notify_count_ = count;
  notify_ = std::move(notify);
}

std::vector<finished_span> tracer::recent(const hash128_value& trace_id) const {
  std::vector<finished_span> spans;
  const std::scoped_lock lock(mutex_);
  std::ranges::copy_if(recent_, std::back_inserter(spans),
                       [&](const finished_span& candidate) { return candidate->context.trace_id == trace_id; });
  return spans;
}

std::vector<finished_span> tracer::recent() const {
  const std::scoped_lock lock(mutex_);
  return {recent_.begin(), recent_.end()};
}

tracer_metrics tracer::metrics() const {
  const std::scoped_lock lock(mutex_);
  return {finished_, dropped_, queue_.size()};
}

}  // namespace bv::runtime
