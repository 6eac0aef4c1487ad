#include "protocols/tracing/otlp.hpp"

#include <doctest/doctest.h>

#include <limits>

#include "protocols/grpc/protobuf/wire.hpp"
#include "tests/protocols/tracing/sample_span.hpp"

namespace bv::tracing {
namespace {

using namespace std::string_view_literals;

grpc::entries fields_in(std::string_view message) { return grpc::entries::of(message).value(); }

/// Follows the field numbers into nested messages.
grpc::entries fields_at(std::string_view message, std::initializer_list<std::uint32_t> path) {
  for (const auto number : path) message = fields_in(message).text(number).value();
  return fields_in(message);
}

}  // namespace

TEST_CASE("otlp: a span has its IDs as bytes, its times in nanoseconds, and typed attributes") {
  const std::vector<runtime::finished_span> spans{test::sample_span()};
  const auto request = encode_otlp({{"service.name", "shop"}}, spans);
  CHECK(fields_at(request, {1, 1, 1}).text(1) == "service.name"sv);
  CHECK(fields_at(request, {1, 1, 1, 2}).text(1) == "shop"sv);
  const auto span = fields_at(request, {1, 2, 2});
  CHECK(span.text(1) == "\x4b\xf9\x2f\x35\x77\xb3\x4d\xa6\xa3\xce\x92\x9d\x0e\x0e\x47\x36"sv);
  CHECK(span.text(2) == "\x00\xf0\x67\xaa\x0b\xa9\x02\xb7"sv);
  CHECK(span.text(4) == "\x01\x02\x03\x04\x05\x06\x07\x08"sv);
  CHECK(span.text(5) == "authorize"sv);
  CHECK(span.number(6) == 3U);
  const auto* const end = span.find(8, grpc::wire_type::fixed64);
  REQUIRE(end);
  CHECK(end->bits == 1'700'000'000'002'001'999U);
  CHECK(fields_at(request, {1, 2, 2, 15}).number(3) == 2U);
  const auto attributes = span.texts(9);
  REQUIRE(attributes.size() == 4);
  CHECK(fields_at(attributes[0], {2}).text(1) == "a\"b"sv);
  CHECK(fields_at(attributes[1], {2}).number(3) == std::numeric_limits<std::uint64_t>::max());
  CHECK(fields_at(attributes[2], {2}).number(2) == 0U);
}

TEST_CASE("otlp: a successful root span has no parent and no status, and a batch keeps all its spans") {
  const auto root = test::sample_span();
  root->parent_id = 0;
  root->failed = false;
  const std::vector<runtime::finished_span> spans(600, root);
  const auto request = encode_otlp({{"service.name", "shop"}}, spans);
  CHECK(fields_at(request, {1, 2}).texts(2).size() == 600);
  CHECK_FALSE(fields_at(request, {1, 2, 2}).text(4).has_value());
  CHECK_FALSE(fields_at(request, {1, 2, 2}).text(15).has_value());
}

TEST_CASE("otlp: a span has a trace state only if its request had one") {
  const auto span = test::sample_span();
  const std::vector<runtime::finished_span> spans{span};
  const auto without_state = encode_otlp({}, spans);
  CHECK_FALSE(fields_at(without_state, {1, 2, 2}).text(3).has_value());
  span->tracestate = "acme=1";
  const auto with_state = encode_otlp({}, spans);
  CHECK(fields_at(with_state, {1, 2, 2}).text(3) == "acme=1"sv);
}

TEST_CASE("otlp: a response reports rejected spans only if it is complete") {
  constexpr auto response = "\x0a\x07\x08\x03\x12\x03old"sv;
  CHECK(decode_otlp_response(response).spans == 3);
  CHECK(decode_otlp_response(response).message == "old");
  for (std::size_t size = 0; size < response.size(); ++size)
    CHECK(decode_otlp_response(response.substr(0, size)).spans == 0);
  CHECK(decode_otlp_response("<html>").spans == 0);
}

}  // namespace bv::tracing
