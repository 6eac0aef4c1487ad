#include "protocols/tracing/zipkin.hpp"

#include <doctest/doctest.h>

#include "tests/protocols/tracing/sample_span.hpp"

namespace bv::tracing {

TEST_CASE("zipkin: a span has microseconds and text tags, and its attributes override the resource's") {
  const std::vector<runtime::finished_span> spans{test::sample_span()};
  const text_map resource{{"service.name", "shop"}, {"text", "hidden"}, {"zone\"", "b"}};
  const std::string expected =
      R"([{"traceId":"4bf92f3577b34da6a3ce929d0e0e4736","id":"00f067aa0ba902b7","parentId":"0102030405060708",)"
      R"("name":"authorize","kind":"CLIENT","timestamp":1700000000000001,"duration":2000,)"
      R"("localEndpoint":{"serviceName":"shop"},"tags":{"text":"a\"b","number":"-1","flag":"false",)"
      R"("error.type":"timeout","zone\"":"b","otel.status_code":"ERROR","error":"timeout"}}])";
  CHECK(encode_zipkin(resource, spans) == expected);
}

TEST_CASE("zipkin: an internal root span has no kind and no parent, and lasts at least a microsecond") {
  const auto span = test::sample_span();
  span->parent_id = 0;
  span->kind = runtime::span_kind::internal;
  span->failed = false;
  span->end = span->start;
  span->attributes.clear();
  const std::string expected =
      R"({"traceId":"4bf92f3577b34da6a3ce929d0e0e4736","id":"00f067aa0ba902b7","name":"authorize",)"
      R"("timestamp":1700000000000001,"duration":1,"localEndpoint":{"serviceName":"shop"},"tags":{}})";
  const std::vector<runtime::finished_span> spans{span, span};
  CHECK(encode_zipkin({{"service.name", "shop"}}, spans) == "[" + expected + "," + expected + "]");
}

}  // namespace bv::tracing
