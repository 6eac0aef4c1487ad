#include "protocols/edge/spans/request_span.hpp"

#include <doctest/doctest.h>

#include "protocols/edge/door/credentials.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge::test {
namespace {

constexpr std::string_view sampled_parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
constexpr std::string_view unsampled_parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-00";

struct span_fixture {
  runtime::system_clock time;
  runtime::tracer tracer{time, {.enabled = true}};
  runtime::caller from;
};

}  // namespace

TEST_CASE_FIXTURE(span_fixture, "request span: it continues the caller's trace, and only its first end counts") {
  const request_span span(tracer, sampled_parent, from);
  span.describe_call("caf", "gateway_actor", "command");
  span.set_caller(credentials({}, {}).identify({"caf", "ann"}).value());
  span.end(result<void>());
  const error late{error_kind::internal, "internal", "too late"};
  span.end(&late);

  const auto spans = tracer.recent();
  REQUIRE(spans.size() == 1);
  const auto& recorded = *spans.front();
  CHECK(recorded.traceparent() == from.trace);
  CHECK(span_id_text(recorded.parent_id) == "b7ad6b7169203331");
  CHECK(recorded.name == "gateway_actor/command");
  CHECK(recorded.text(runtime::span_key::user_id) == "ann");
  CHECK_FALSE(recorded.failed);
  CHECK(from.correlation == "0af7651916cd43dd8448eb211c80319c");
}

TEST_CASE_FIXTURE(span_fixture, "request span: a later version of traceparent is read as far as it is known") {
  const auto continues = [&](std::string_view version, std::string_view rest) {
    const request_span span(tracer, std::string(version).append(sampled_parent.substr(2)).append(rest), from);
    return span_id_text(span.get()->parent_id) == "b7ad6b7169203331";
  };
  CHECK(continues("01", ""));
  CHECK(continues("cc", "-more"));
  CHECK_FALSE(continues("cc", "more"));
  CHECK_FALSE(continues("00", "-more"));
  CHECK_FALSE(continues("ff", ""));
  CHECK_FALSE(continues("0x", ""));
}

TEST_CASE_FIXTURE(span_fixture, "request span: it has the tracestate only while the tracer keeps it") {
  const remote_trace remote(sampled_parent, "acme=1 , beta=2");
  const request_span kept(tracer, remote, from);
  CHECK(kept.get()->tracestate == "acme=1,beta=2");
  CHECK(from.trace == kept.get()->traceparent() + " acme=1,beta=2");
  tracer.keep_tracestate_if([] { return false; });
  const request_span dropped(tracer, remote, from);
  CHECK(from.trace == dropped.get()->traceparent());
}

TEST_CASE_FIXTURE(span_fixture, "request span: a rejection is no failure, and its message is not recorded") {
  const request_span span(tracer, "malformed", from, runtime::span_kind::consumer);
  span.describe_message("kafka", "");
  span.end(result<void>(failure(error_kind::invalid, "pattern_mismatch", "ann@example.com is not a SKU")));

  const auto spans = tracer.recent();
  REQUIRE(spans.size() == 1);
  const auto& recorded = *spans.front();
  CHECK(recorded.parent_id == 0);
  CHECK(recorded.name == "process");
  CHECK_FALSE(recorded.failed);
  CHECK(recorded.text(runtime::span_key::rejection) == "pattern_mismatch");
  for (const auto& attribute : recorded.attributes)
    CHECK(recorded.text(attribute.key).find('@') == std::string_view::npos);
}

TEST_CASE_FIXTURE(span_fixture, "request span: an unsampled request keeps its IDs and is not recorded") {
  from.correlation = "ticket-7";
  const request_span span(tracer, unsampled_parent, from);
  span.describe_call("caf", "gateway_actor", "command");
  span.end();

  CHECK(tracer.recent().empty());
  CHECK(from.trace.starts_with("00-0af7651916cd43dd8448eb211c80319c-"));
  CHECK_FALSE(is_sampled(from.trace));
  CHECK(from.correlation == "ticket-7");
}

}  // namespace bv::edge::test
