// `$bv/events/TYPE/ID/EVENT` carries each event's envelope. A subscription's position is its cursor in the log.
#include "protocols/mqtt/contract_topics.hpp"
#include "protocols/mqtt/domain/packets/topics.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"

#include "base/trace_context.hpp"

namespace bv::mqtt {
namespace {

/// Topic, cursor, trace and envelope, separated by line feeds.
std::string render_event(const edge::told_event& event) {
  const auto& entity = event.logged.entity;
  // Acknowledging one of the broker's own events would cause the next.
  if (entity.type() == broker_type) return {};
  const auto traceparent = traceparent_in(event.logged.trace);
  const bool is_traced = parse_traceparent(traceparent).has_value();
  return "$bv/events/" + std::string(entity.type()) + '/' + escape_level(entity.id()) + '/' +
         event.of.events()[event.logged.ordinal].name + '\n' + to_text(event.after) + '\n' +
         (is_traced ? make_trace(std::string(traceparent), tracestate_in(event.logged.trace)) : std::string()) + '\n' +
         std::string(event.envelope);
}

class event_listener final : public edge::listener {
 public:
  event_listener(std::shared_ptr<feed> to, std::string filter) : to_(std::move(to)), filter_(std::move(filter)) {}

  const edge::event_format& format() const override { return edge::format_by<render_event>(); }

  bool offer(std::string_view event) override {
    const auto topic = event.substr(0, event.find('\n'));
    if (!matches(filter_, topic)) return true;
    event.remove_prefix(topic.size() + 1);
    const auto cursor = event.substr(0, event.find('\n'));
    event.remove_prefix(cursor.size() + 1);
    const auto trace = event.substr(0, event.find('\n'));
    broker::message message{.topic = std::string(topic), .payload = bytes(event.substr(trace.size() + 1)), .qos = 1};
    append_property(message.properties, property::content_type, "application/json");
    append_user_property(message.properties, "cursor", cursor);
    if (!trace.empty()) append_user_property(message.properties, "traceparent", traceparent_in(trace));
    if (const auto state = tracestate_in(trace); !state.empty())
      append_user_property(message.properties, "tracestate", state);
    return to_->offer(std::move(message), std::string(cursor));
  }

  void still_at(const runtime::log_cursor& at) override { to_->advance(to_text(at)); }

  void end(const error& why) override { to_->fail(why); }

  bool gone() const override { return to_->closed(); }

 private:
  const std::shared_ptr<feed> to_;
  const std::string filter_;
};

class event_topics final : public topic_service {
 public:
  explicit event_topics(edge::door& door) : door_(door) {}

  route source_of(std::string_view filter) const override {
    return filter.starts_with("$bv/") ? route::service : route::broker;
  }

  bool is_stream() const override { return true; }

  void start(const edge::caller& who, const broker::subscription& subscription, std::shared_ptr<feed> to,
             completion done) override {
    auto wanted = events_of(subscription.filter, who);
    const auto after =
        subscription.position.empty() ? ends_of(door_.log().events) : door_.cursor(subscription.position, "after");
    if (!wanted) return done({reason::topic_filter_invalid, describe(wanted.error())});
    if (!after) return done({reason::implementation_error, describe(after.error())});
    const auto position = subscription.position.empty() ? to_text(*after) : std::string();
    const auto listen = [this, to, filter = subscription.filter, after = *after](const edge::clearance& cleared) {
      return door_.listen(cleared, after, [&](std::function<void()> changed) {
        to->on_change(std::move(changed));
        return std::make_unique<event_listener>(to, filter);
      });
    };
    door_.clear(who, *std::move(wanted),
                [listen, position, done = std::move(done)](const result<edge::clearance>& cleared) {
                  const auto started = cleared.and_then(listen);
                  done(started ? verdict{.position = position} : verdict_of(started.error()));
                });
  }

 private:
  result<edge::event_filter> events_of(std::string_view filter, const edge::caller& who) const {
    const auto is_name = [](std::string_view level) { return !level.empty() && level != "+" && level != "#"; };
    topic_levels levels(filter);
    levels.next();
    const auto kind = levels.next(), type = levels.next(), id = levels.next(), event = levels.next();
    if (is_name(kind) && kind != "events")
      return failure(error_kind::invalid, "unknown_topic", "subscribe to $bv/events/TYPE/ID/EVENT or $bv/responses/#");
    if (!is_name(type)) return edge::event_filter::parse({}, {}, door_.contracts());
    const auto names = is_name(event) ? std::string(type).append(".").append(event) : std::string(type);
    const auto entity = is_name(id) ? std::string(type) + '/' + unescape_level(id) : std::string();
    return edge::event_filter::parse(names, entity, door_.contracts(), who.tenant());
  }

  edge::door& door_;
};

}  // namespace

std::unique_ptr<topic_service> make_event_topics(edge::door& door) { return std::make_unique<event_topics>(door); }

}  // namespace bv::mqtt
