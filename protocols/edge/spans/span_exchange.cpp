// A message is a sequence of fields. Each is its size in decimal digits, a colon, and its bytes.
//
//   spans/1/request         request ID, requesting node, trace ID
//   spans/1/response/NODE   request ID, responding node, number of parts, recording, truncated,
//                           and for each span: ID, start, end, tenant, user, entity type, entity ID, JSON
//
// Ephemeral messages may be lost, and a node of an earlier version does not respond. Both are reported as a missing node.
#include "protocols/edge/spans/span_exchange.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <tuple>
#include <utility>
#include <variant>

#include "base/overloaded.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/edge/json_text.hpp"
#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge {
namespace {

constexpr std::string_view span_request_topic = "spans/1/request";
constexpr std::size_t span_header_size_bytes_max = 512;
constexpr std::size_t span_part_size_bytes_max =
    runtime::ephemeral_channel::payload_bytes_max - span_header_size_bytes_max;

std::string span_response_topic(std::string_view node) { return "spans/1/response/" + std::string(node); }

bytes encode_span_fields(std::initializer_list<std::string_view> fields) {
  bytes message;
  for (const auto field : fields) message.append(std::to_string(field.size())).append(":").append(field);
  return message;
}

/// After a malformed field, valid() is false and at_end() is true.
class span_field_reader {
 public:
  explicit span_field_reader(bytes_view message) : rest_(message) {}

  [[nodiscard]] bool valid() const { return valid_; }
  [[nodiscard]] bool at_end() const { return !valid_ || rest_.empty(); }

  std::string text() {
    const auto colon = rest_.find(':');
    const auto size = parse<std::size_t>(rest_.substr(0, colon));
    valid_ = valid_ && colon != bytes_view::npos && size < rest_.size() - colon;
    if (!valid_) return {};
    std::string field(rest_.substr(colon + 1, size));
    rest_.remove_prefix(colon + 1 + size);
    return field;
  }
  std::int64_t number() { return parse<std::int64_t>(text()); }

 private:
  template <class Number>
  Number parse(std::string_view digits) {
    Number value = 0;
    const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    valid_ = valid_ && parsed.ec == std::errc() && parsed.ptr == digits.data() + digits.size();
    return value;
  }

  bytes_view rest_;
  bool valid_ = true;
};

std::string span_details_json(const runtime::span& span) {
  json_text out;
  out.text("name", span.name).text("kind", to_string(span.kind)).flag("failed", span.failed);
  if (span.parent_id != 0) out.text("parentId", span_id_text(span.parent_id));
  out.open('{', "attributes");
  for (const auto& attribute : span.attributes)
    if (attribute.key != runtime::span_key::user_id)
      std::visit(overloaded{[&](const std::string& text) { out.text(attribute.key, text); },
                            [&](std::int64_t number) { out.raw(attribute.key, std::to_string(number)); },
                            [&](bool flag) { out.flag(attribute.key, flag); }},
                 attribute.value);
  return out.close('}').take();
}

/// OpenTelemetry's own attributes describe requests, brokers and other servers, which an entity's readers may not see.
bool describes_only_entity(const runtime::span& span) {
  return std::ranges::all_of(span.attributes, [](const runtime::span_attribute& attribute) {
    return attribute.key.starts_with("bv.") || attribute.key == runtime::span_key::user_id ||
           attribute.key == runtime::span_key::error_type;
  });
}

bytes encode_span(const runtime::span& span) {
  namespace key = runtime::span_key;
  const auto entity_part = [&](std::string_view name) {
    return describes_only_entity(span) ? span.text(name) : std::string_view();
  };
  return encode_span_fields({span_id_text(span.context.span_id), std::to_string(span.start.ns),
                             std::to_string(span.end.ns), span.text(key::tenant), span.text(key::user_id),
                             entity_part(key::entity_type), entity_part(key::entity_id), span_details_json(span)});
}

gathered_span decode_span(span_field_reader& fields, const std::string& node) {
  // The initializers of a braced list are evaluated in order.
  return {.node = node,
          .id = fields.text(),
          .start = {fields.number()},
          .end = {fields.number()},
          .tenant = fields.text(),
          .user = fields.text(),
          .entity_type = fields.text(),
          .entity_id = fields.text(),
          .json = fields.text()};
}

/// After a failover, two nodes can have the same span. The one that ended last has the outcome.
void deduplicate_and_sort(std::vector<gathered_span>& spans) {
  std::ranges::sort(spans, [](const gathered_span& left, const gathered_span& right) {
    return std::tie(left.id, right.end) < std::tie(right.id, left.end);
  });
  const auto repeated = std::ranges::unique(spans, {}, &gathered_span::id);
  spans.erase(repeated.begin(), repeated.end());
  std::ranges::stable_sort(spans, {}, &gathered_span::start);
}

}  // namespace

span_exchange::span_exchange(std::string node_name, const runtime::tracer& tracer, runtime::ephemeral_channel& channel)
    : node_name_(std::move(node_name)), tracer_(tracer), channel_(channel) {}

void span_exchange::connect() {
  const auto on_message = [weak = weak_from_this()](std::string_view topic, bytes_view payload) {
    if (const auto self = weak.lock()) topic == span_request_topic ? self->respond(payload) : self->receive(payload);
  };
  // If a subscription fails, gather() reports missing nodes.
  requests_ = channel_.subscribe(span_request_topic, on_message).value_or(nullptr);
  responses_ = channel_.subscribe(span_response_topic(node_name_), on_message).value_or(nullptr);
}

gathered_spans span_exchange::gather(std::string_view trace_id, const std::vector<std::string>& peers,
                                     std::chrono::steady_clock::time_point deadline) {
  const auto request_id = random_hex(8);
  std::unique_lock lock(mutex_);
  auto& request = pending_[request_id];
  request.parts_received.emplace(node_name_, 0);
  for (const auto& peer : peers) request.parts_received.emplace(peer, 0);
  // This node responds during publish().
  lock.unlock();
  const auto sent = channel_.publish(span_request_topic, encode_span_fields({request_id, node_name_, trace_id}));
  lock.lock();
  if (sent) responded_.wait_until(lock, deadline, [&] { return request.parts_received.empty(); });
  auto found = std::move(request.found);
  for (const auto& awaited : request.parts_received) found.missing_nodes.push_back(awaited.first);
  pending_.erase(request_id);
  lock.unlock();
  deduplicate_and_sort(found.spans);
  return found;
}

void span_exchange::respond(bytes_view request) const {
  span_field_reader fields(request);
  const auto request_id = fields.text();
  const auto requester = fields.text();
  const auto trace_id = parse_trace_id(fields.text());
  if (!fields.valid()) return;

  auto spans = trace_id ? tracer_.recent(*trace_id) : std::vector<runtime::finished_span>();
  std::ranges::stable_sort(spans, {}, [](const runtime::finished_span& span) { return span->start; });
  std::vector<bytes> parts(1);
  bool truncated = false;
  for (const auto& span : spans) {
    const auto encoded = encode_span(*span);
    if (parts.back().size() + encoded.size() > span_part_size_bytes_max) {
      truncated = parts.size() == response_parts_max;
      if (truncated) break;
      parts.emplace_back();
    }
    parts.back() += encoded;
  }
  const auto header = encode_span_fields({request_id, node_name_, std::to_string(parts.size()),
                                          tracer_.options().enabled ? "1" : "0", truncated ? "1" : "0"});
  for (const auto& part : parts)
    if (!channel_.publish(span_response_topic(requester), header + part)) return;
}

void span_exchange::receive(bytes_view part) {
  span_field_reader fields(part);
  const auto request_id = fields.text();
  const auto node = fields.text();
  const auto part_count = static_cast<std::size_t>(fields.number());
  const bool recording = fields.number() != 0;
  const bool truncated = fields.number() != 0;
  std::vector<gathered_span> spans;
  while (!fields.at_end()) spans.push_back(decode_span(fields, node));
  if (!fields.valid() || part_count > response_parts_max) return;

  const std::lock_guard lock(mutex_);
  const auto request = pending_.find(request_id);
  if (request == pending_.end()) return;
  auto& [found, parts_received] = request->second;
  const auto awaited = parts_received.find(node);
  if (awaited == parts_received.end()) return;
  std::ranges::move(spans, std::back_inserter(found.spans));
  found.recording = found.recording || recording;
  found.truncated = found.truncated || truncated;
  if (++awaited->second < part_count) return;
  parts_received.erase(awaited);
  responded_.notify_all();
}

}  // namespace bv::edge
