#include "base/trace_context.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <set>

namespace bv {
namespace {

constexpr std::string_view w3c_example = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

trace_context any_trace_context() {
  return {{*rc::gen::arbitrary<std::uint64_t>(), *rc::gen::nonZero<std::uint64_t>()},
          *rc::gen::nonZero<std::uint64_t>(),
          *rc::gen::arbitrary<std::uint8_t>()};
}

}  // namespace

TEST_CASE("trace context: reads the example of the specification") {
  const auto context = parse_traceparent(w3c_example).value();
  CHECK(to_hex(context.trace_id) == "4bf92f3577b34da6a3ce929d0e0e4736");
  CHECK(span_id_text(context.span_id) == "00f067aa0ba902b7");
  CHECK(context.sampled());
}

TEST_CASE("trace context: a trace is its traceparent unless it has a tracestate") {
  const std::string traceparent(w3c_example);
  CHECK(make_trace(traceparent, "") == traceparent);
  CHECK(tracestate_in(traceparent).empty());
  const auto trace = make_trace(traceparent, "acme=a b0");
  CHECK(traceparent_in(trace) == traceparent);
  CHECK(tracestate_in(trace) == "acme=a b0");
  CHECK(is_sampled(trace));
  CHECK(request_prefix_of(trace) == request_prefix_of(traceparent));
}

TEST_CASE("trace context: a stored text that cannot be a header is no tracestate") {
  CHECK(tracestate_in(make_trace(std::string(w3c_example), "acme=1\r\nx: y")).empty());
  CHECK(tracestate_in(make_trace(std::string(w3c_example), std::string(tracestate_size_max + 1, 'x'))).empty());
}

TEST_CASE("trace context: a malformed traceparent is rejected") {
  for (const std::string text : {"", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01-",
                                 "ff-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01",
                                 "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                                 "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                                 "00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01",
                                 "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-0g"})
    CHECK_MESSAGE(!parse_traceparent(text).has_value(), text);
}

TEST_CASE("trace context: text and value convert without loss, and agree on sampling") {
  CHECK(rc::check([] {
    const auto context = any_trace_context();
    const auto text = to_traceparent(context);
    RC_ASSERT((parse_traceparent(text).value() == context));
    RC_ASSERT(is_sampled(text) == context.sampled());
  }));
}

TEST_CASE("trace context: whatever is accepted is written back unchanged") {
  CHECK(rc::check([] {
    std::string text(w3c_example);
    text[*rc::gen::inRange<std::size_t>(0, text.size())] = *rc::gen::arbitrary<char>();
    const auto context = parse_traceparent(text);
    RC_ASSERT((!context || to_traceparent(*context) == text));
  }));
}

TEST_CASE("trace context: children are valid, and keep the trace, the flags and the request") {
  CHECK(rc::check([] {
    const auto parent = any_trace_context();
    const auto parent_text = to_traceparent(parent);
    for (const auto& child : {child_context(parent, *rc::gen::arbitrary<std::uint64_t>()),
                              derived_context(parent, *rc::gen::arbitrary<std::string>())}) {
      const auto text = to_traceparent(child);
      RC_ASSERT(parse_traceparent(text).has_value());
      RC_ASSERT(child.flags == parent.flags);
      RC_ASSERT((request_prefix_of(text) == request_prefix_of(parent_text)));
    }
  }));
}

TEST_CASE("trace context: derived IDs depend on every key and on the order of the keys") {
  const auto root = parse_traceparent(w3c_example).value();
  std::set<std::uint64_t> ids;
  for (int first = 0; first < 50; ++first)
    for (int second = 0; second < 50; ++second)
      ids.insert(derived_context(derived_context(root, std::to_string(first)), std::to_string(second)).span_id);
  CHECK(ids.size() == 2500);
}

}  // namespace bv
