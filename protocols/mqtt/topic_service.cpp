#include "protocols/mqtt/topic_service.hpp"

#include "base/trace_context.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/mqtt/domain/server/connection.hpp"

namespace bv::mqtt {

bool feed::offer(broker::message message, std::string position) {
  constexpr std::size_t buffered_bytes_max = std::size_t{256} << 10U;
  const auto size = size_bytes(message);
  const std::lock_guard lock(guard_);
  starved_ = buffered_bytes_ >= buffered_bytes_max;
  if (starved_ || closed_) return false;
  buffered_bytes_ += size;
  const auto on_taken = [self = shared_from_this(), size] {
    std::unique_lock taken_lock(self->guard_);
    self->buffered_bytes_ -= size;
    if (self->buffered_bytes_ > buffered_bytes_max / 2 || !std::exchange(self->starved_, false)) return;
    taken_lock.unlock();
    self->notify();
  };
  client_([self = shared_from_this(), pushed = pushed_message{filter_, std::move(message), std::move(position),
                                                              on_taken}](connection& client) mutable {
    if (!self->closed_) client.push(std::move(pushed));
  });
  return true;
}

void feed::advance(std::string position) {
  client_([self = shared_from_this(), position = std::move(position)](connection& client) {
    if (!self->closed_) client.push_position(self->filter_, position);
  });
}

/// The connection closes once the messages that were offered before have been sent.
void feed::fail(const error& why) {
  const auto discard = [self = shared_from_this(), outcome = verdict_of(why)](connection& client) {
    if (!self->closed_) client.discard_session(outcome.code, self->filter_ + ": " + outcome.detail);
  };
  client_([self = shared_from_this(), discard](connection& client) {
    if (!self->closed_) client.push({self->filter_, {}, {}, [self, discard] { self->client_(discard); }});
  });
}

void feed::on_change(std::function<void()> changed) {
  const std::lock_guard lock(guard_);
  changed_ = std::move(changed);
}

void feed::notify() {
  std::unique_lock lock(guard_);
  const auto changed = closed_ ? std::exchange(changed_, {}) : changed_;
  lock.unlock();
  if (changed) changed();
}

void feed::close() {
  closed_ = true;
  notify();
}

std::string command_id_of(const topic_request& request) {
  if (request.key.empty()) return {};
  return edge::own_command_id(request.who.principal(), "mqtt/" + std::string(request.key));
}

std::string_view traceparent_of(const topic_request& request) {
  return find_user_property(request.message.properties, "traceparent");
}

edge::request_span start_span(runtime::tracer& tracer, const topic_request& request, std::string_view pattern,
                              runtime::caller& from) {
  remote_trace remote;
  wire_reader properties(request.message.properties);
  for (property_value value; read_property(properties, value);)
    if (value.id == property::user_property) remote.add_header(value.data, value.user_value);
  edge::request_span span(tracer, remote, from, runtime::span_kind::consumer);
  span.describe_message("mqtt", pattern);
  span.set_caller(request.who);
  return span;
}

verdict verdict_of(const error& why) {
  auto detail = describe(why);
  switch (why.kind) {
    case error_kind::unauthenticated:
    case error_kind::forbidden: return {reason::not_authorized, std::move(detail)};
    case error_kind::invalid: return {reason::payload_format_invalid, std::move(detail)};
    case error_kind::too_large: return {reason::quota_exceeded, std::move(detail)};
    case error_kind::overloaded:
    case error_kind::unavailable:
    case error_kind::timeout: return {reason::server_busy, std::move(detail), true};
    default: return {reason::implementation_error, std::move(detail)};
  }
}

}  // namespace bv::mqtt
