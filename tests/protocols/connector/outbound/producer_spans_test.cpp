#include "protocols/connector/outbound/producer_spans.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace bv::connector::test {
namespace {

struct producer_fixture {
  static message event_in(std::string_view traceparent) {
    message event;
    event.id = "3-17";
    event.entity_type = "order";
    event.key = "order/o-17";
    event.body = "{}";
    event.traceparent = traceparent;
    event.tracestate = "acme=1";
    return event;
  }

  runtime::system_clock time;
  runtime::tracer tracer{time, {.enabled = true}};
  producer_spans spans{&tracer, "kafka", "orders"};
  const message sampled = event_in("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01");
  const message unsampled = event_in("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00");
};

}  // namespace

TEST_CASE_FIXTURE(producer_fixture, "producer spans: only a recorded message is replaced, and names its span") {
  std::vector<const message*> batch{&sampled, &unsampled};
  spans.start(batch);
  const std::string header(batch[0]->traceparent);
  CHECK(batch[0]->body == sampled.body);
  CHECK(batch[1] == &unsampled);
  CHECK(spans.finish(batch[1], verdict::delivered) == &unsampled);
  CHECK(spans.finish(batch[0], verdict::delivered) == &sampled);

  const auto recorded = tracer.recent();
  REQUIRE(recorded.size() == 1);
  CHECK(recorded[0]->traceparent() == header);
  CHECK(recorded[0]->tracestate == "acme=1");
  CHECK(span_id_text(recorded[0]->parent_id) == "b7ad6b7169203331");
  CHECK(recorded[0]->name == "send orders");
  CHECK(recorded[0]->text(runtime::span_key::entity_id) == "o-17");
  CHECK_FALSE(recorded[0]->failed);
}

TEST_CASE_FIXTURE(producer_fixture, "producer spans: each failed attempt has a span of its own") {
  std::vector<const message*> first{&sampled}, second{&sampled};
  spans.start(first);
  spans.finish(first[0], verdict::retry);
  spans.start(second);
  spans.abandon();
  spans.abandon();

  const auto recorded = tracer.recent();
  REQUIRE(recorded.size() == 2);
  CHECK(recorded[0]->text(runtime::span_key::error_type) == "delivery_failed");
  CHECK(recorded[1]->text(runtime::span_key::error_type) == "delivery_unconfirmed");
  CHECK(recorded[0]->context.span_id != recorded[1]->context.span_id);
}

}  // namespace bv::connector::test
