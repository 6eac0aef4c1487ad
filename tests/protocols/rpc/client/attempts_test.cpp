#include "protocols/rpc/client/attempts.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <thread>
#include <vector>

namespace rpc_tests {

namespace {

using namespace std::chrono_literals;
using bv::error_kind;

struct tried_call {
  bv::result<int> outcome;
  bool unsure;
};

/// Each attempt ends with the next of the errors; after the last it succeeds, with the number of those before.
tried_call call_that_meets(std::vector<bv::error> errors, std::chrono::milliseconds retry_for = 10min) {
  bv::rpc::attempts tries(retry_for);
  std::size_t made = 0;
  auto outcome = tries.run<int>([&](auto answer) {
    made < errors.size() ? answer(bv::failure(errors[made++])) : answer(static_cast<int>(made));
  });
  return {std::move(outcome), tries.unsure()};
}

const bv::error answer_lost{error_kind::timeout, "connection_lost", ""};

}  // namespace

TEST_CASE("attempts: what passes is tried again, no sooner than the node has asked") {
  const auto began = std::chrono::steady_clock::now();
  const bv::error busy{error_kind::overloaded, "busy", "", "", 400};
  CHECK(call_that_meets({busy, {error_kind::unavailable, "no_leader", ""}, answer_lost}).outcome == 3);
  CHECK(std::chrono::steady_clock::now() - began >= 575ms);
  const auto too_long = call_that_meets({busy}, 300ms);
  CHECK(too_long.outcome.error().code == "busy");
  CHECK_FALSE(too_long.unsure);
}

TEST_CASE("attempts: only a final refusal of the entity says that a lost attempt has not acted") {
  CHECK_FALSE(call_that_meets({answer_lost, {error_kind::conflict, "cart_full", ""}}).unsure);
  CHECK(call_that_meets({answer_lost, {error_kind::conflict, "out_of_stock", "", "", 1000}}).unsure);
  CHECK(call_that_meets({answer_lost, {error_kind::unauthenticated, "token_expired", ""}}).unsure);
  const auto broken = call_that_meets({{error_kind::internal, "rpc_failed", ""}});
  CHECK(broken.outcome.error().code == "rpc_failed");
  CHECK(broken.unsure);
}

TEST_CASE("attempts: a stop ends the wait for an answer, which may still come") {
  std::stop_source stop;
  std::function<void(bv::result<int>)> late;
  std::jthread stopping;
  bv::rpc::attempts tries(10min, stop.get_token());
  const auto outcome = tries.run<int>([&](auto answer) {
    late = answer;
    stopping = std::jthread([&] { stop.request_stop(); });
  });
  CHECK(outcome.error().code == "stopped");
  CHECK(tries.unsure());
  late(1);
}

}  // namespace rpc_tests
