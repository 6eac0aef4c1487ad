#include "actors/devices/adapters/telemetry/telemetry_topics.hpp"

#include <utility>

namespace bv::mqtt {
namespace {

/// The message has reached its subscribers, so it succeeds even if points were not stored. The reason string says so.
verdict verdict_with_losses(const result<telemetry::write_outcome>& outcome) {
  if (!outcome || outcome->rejected + outcome->ignored == 0) return verdict_of(outcome);
  const auto reason = outcome->examples.empty() ? "point_conflict" : outcome->examples.front().code;
  return {.detail = "points not stored: " + std::to_string(outcome->rejected + outcome->ignored) + " (" + reason + ")"};
}

class telemetry_topics final : public topic_service {
 public:
  telemetry_topics(telemetry::ingestor store, runtime::tracer& tracer) : store_(std::move(store)), tracer_(tracer) {}

  route route_of(std::string_view topic) const override { return store_.match(topic) ? route::both : route::broker; }

  void handle(const topic_request& request, completion done) override {
    const auto topic = store_.match(request.message.topic);
    if (!topic) return done({});
    // Readings are too frequent to start traces. A write holds those of many messages, so it has no span.
    runtime::caller from;
    const auto span =
        traceparent_of(request).empty() ? edge::request_span() : start_span(tracer_, request, "telemetry", from);
    store_.ingest(request.who, *topic, request.message.payload,
                  [span, done = std::move(done)](const result<telemetry::write_outcome>& outcome) {
                    span.end(outcome);
                    done(verdict_with_losses(outcome));
                  });
  }

  bool accepts_will(const edge::caller& who, std::string_view topic) const override {
    const auto matched = store_.match(topic);
    return matched && store_.may_write(who, matched->device);
  }

  void handle_will(std::string_view tenant, const broker::sequenced& will, bool in_order, completion done) override {
    const auto topic = store_.match(will.message.topic);
    if (!topic) return done({});
    store_.ingest_authorized(
        tenant, *topic, will.message.payload, will.at, in_order,
        [done = std::move(done)](const result<telemetry::write_outcome>& outcome) { done(verdict_of(outcome)); });
  }

  bool is_own(const edge::caller& who, std::string_view topic) const override { return store_.is_own(who, topic); }

  void measure(edge::metrics& page) const override {
    if (store_.available()) store_.measure(page, "telemetry_mqtt");
  }

 private:
  const telemetry::ingestor store_;
  runtime::tracer& tracer_;
};

}  // namespace

std::unique_ptr<topic_service> make_telemetry_topics(telemetry::ingestor store, runtime::tracer& tracer) {
  return std::make_unique<telemetry_topics>(std::move(store), tracer);
}

}  // namespace bv::mqtt
