#include "protocols/grpc/calls/methods.hpp"

#include <doctest/doctest.h>

namespace bv::grpc {

TEST_CASE("grpc-timeout: each unit counts, the longest does not overflow, and nothing else is one") {
  using namespace std::chrono_literals;
  for (const auto& [text, meant] : std::initializer_list<std::pair<const char*, duration>>{{"2H", 2h},
                                                                                           {"3M", 3min},
                                                                                           {"1S", 1s},
                                                                                           {"100m", 100ms},
                                                                                           {"7u", 7us},
                                                                                           {"99999999n", 99999999ns},
                                                                                           {"99999999H", 24h * 365}})
    CHECK(timeout_in(text) == meant);
  for (const auto* text : {"", "S", "1", "1s", "-1S", "1.5S", "123456789S", " 1S"}) CHECK_FALSE(timeout_in(text));
}

TEST_CASE("status: each kind of error has its code, and too large is not try later") {
  for (const auto& [kind, is] : std::initializer_list<std::pair<error_kind, int>>{{error_kind::invalid, 3},
                                                                                  {error_kind::too_large, 3},
                                                                                  {error_kind::timeout, 4},
                                                                                  {error_kind::not_found, 5},
                                                                                  {error_kind::forbidden, 7},
                                                                                  {error_kind::overloaded, 8},
                                                                                  {error_kind::conflict, 9},
                                                                                  {error_kind::precondition_failed, 10},
                                                                                  {error_kind::internal, 13},
                                                                                  {error_kind::unavailable, 14},
                                                                                  {error_kind::unauthenticated, 16}}) {
    const auto made = status::of({kind, "why", "x"});
    CHECK(static_cast<int>(made.is) == is);
    CHECK((made.more.size() > status::of({error_kind::internal, "why", "x"}).more.size()) ==
          (is == 8 || is == 14));  // RetryInfo
  }
}

TEST_CASE("status: what a client has sent neither ends a trailer nor makes it long") {
  const auto lines =
      status::of({error_kind::not_found, "why", "\r\ngrpc-status: 0" + std::string(100'000, 'x')}).trailers();
  CHECK(std::ranges::count(lines, '\n') == 4);
  CHECK(lines.size() < 4096);
}

TEST_CASE("status: a handler's error code is valid text, and fits into the trailers") {
  const std::string spaces(100'000, ' ');
  CHECK(status::of({error_kind::invalid, spaces, spaces, spaces}).trailers().size() < 6000);
  CHECK(status::of({error_kind::conflict, "a\xff", "m"}).more == status::of({error_kind::conflict, "a?", "m"}).more);
}

}  // namespace bv::grpc
