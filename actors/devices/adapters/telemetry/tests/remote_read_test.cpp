#include "actors/devices/adapters/telemetry/remote_read.hpp"

#include <doctest/doctest.h>

#include <bitvelocity/adapter/protobuf.hpp>

#include "runtime/random.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

std::string read_request(std::uint64_t matcher_type, std::string_view accepted_types) {
  std::string out;
  grpc::put_message(out, 1, [&] {
    grpc::put_number(out, 1, 1000);
    grpc::put_number(out, 2, 2000);
    grpc::put_message(out, 3, [&] {
      grpc::put_number(out, 1, matcher_type);
      grpc::put_text(out, 2, "room");
      grpc::put_text(out, 3, "~hall");
    });
  });
  grpc::put_text(out, 2, accepted_types);
  return out;
}

}  // namespace

TEST_CASE("remote read: a query includes its end, and must accept samples") {
  const auto query = parse_read_request(read_request(0, {"\1\0", 2})).value().at(0);
  CHECK(query.match == std::vector<std::string>{"room= ~hall"});
  CHECK(query.from.ns == 1'000'000'000);
  CHECK(query.until.ns == 2'001'000'000);
  CHECK(parse_read_request(read_request(3, "")).value().at(0).match.at(0) == "room!~ ~hall");
  for (const auto& request : {read_request(0, "\1"), read_request(4, ""), std::string()})
    CHECK(parse_read_request(request).error().code == "remote_read_invalid");
}

TEST_CASE("remote read: a damaged request is rejected or has a valid range") {
  runtime::random_source random(1);
  for (int round = 0; round < 5000; ++round) {
    auto request = read_request(random.below(4), "");
    for (auto changes = 1 + random.below(3); changes > 0; --changes)
      request[random.below(request.size())] = static_cast<char>(random.next());
    for (const auto& query : parse_read_request(request).value_or(std::vector<series::select_bv_series>{})) {
      REQUIRE(query.from.ns > 0);
      REQUIRE(query.from <= query.until);
    }
  }
}
