#include "tools/cli/bv/service/service_report.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <vector>

namespace bv::tools {
namespace {

using namespace std::chrono_literals;

result<void> not_ready(std::string code, std::string message = "why") {
  return failure(error_kind::unavailable, std::move(code), std::move(message));
}

/// A report that is looked at four times a second, and what its manager has heard.
struct reported {
  explicit reported(std::chrono::microseconds watchdog = 60s)
      : report({[this](const std::string& lines) {
                  if (takes) heard.push_back(lines);
                  return takes;
                },
                watchdog}) {}

  void stays(const result<void>& ready, std::chrono::milliseconds span) {
    const auto ask = [this](std::uint64_t number, std::function<void()> answered) {
      asked.push_back(number);
      shards_answer ? answered() : void(unanswered = std::move(answered));
    };
    for (const auto end = now + span; now < end; now += 250ms) report.look(ready, ask, now);
  }
  [[nodiscard]] auto times(std::string_view start) const {
    return std::ranges::count_if(heard, [&](const auto& one) { return one.starts_with(start); });
  }

  bool takes = true, shards_answer = true;
  std::vector<std::string> heard;
  std::vector<std::uint64_t> asked;
  std::function<void()> unanswered;
  service_report::instant now;
  service_report report;
};

TEST_CASE("service report: a long recovery is given time, and is not ready") {
  reported node;
  node.stays(not_ready("recovering"), 1h);
  CHECK_EQ(node.times("READY"), 0);
  CHECK_EQ(node.times("EXTEND_TIMEOUT_USEC=300000000"), 3600);
  CHECK(node.asked.empty());
  node.stays({}, 10s);
  CHECK_EQ(node.times("READY=1"), 1);
  CHECK_EQ(node.times("EXTEND"), 3600);
  CHECK_EQ(node.times("STATUS="), 2);
}

TEST_CASE("service report: who waits for others has started, but not for a moment without them") {
  reported node;
  node.stays(not_ready("no_majority"), 4s);
  node.stays(not_ready("recovering"), 1s);
  node.stays(not_ready("no_leader"), 4s);
  CHECK_EQ(node.times("READY"), 0);
  node.stays(not_ready("no_majority"), 2s);
  CHECK_EQ(node.times("READY=1"), 1);
}

TEST_CASE("service report: a recovery that has failed is neither ready nor given time") {
  reported node;
  node.stays(not_ready("journal_corrupt", "here\nREADY=1"), 1min);
  CHECK_EQ(node.times("READY") + node.times("EXTEND"), 0);
  CHECK_EQ(node.heard.front(), "STATUS=not ready: here READY=1");
}

TEST_CASE("service report: the watchdog hears nothing while a shard does not answer, with or without a leader") {
  for (const auto& standing : {result<void>{}, not_ready("no_leader")}) {
    reported node;
    node.stays(standing, 3s);
    CHECK_EQ(node.times("WATCHDOG=1"), 3);
    node.shards_answer = false;
    node.stays(standing, 1min);
    CHECK_EQ(node.times("WATCHDOG=1"), 4);
    CHECK(node.asked == std::vector<std::uint64_t>{0, 1, 2, 3});
    node.unanswered();
    node.stays(standing, 1s);
    CHECK_EQ(node.times("WATCHDOG=1"), 5);
  }
}

TEST_CASE("service report: a node that starts again owes no answer of the one before") {
  reported node;
  node.shards_answer = false;
  node.stays({}, 5s);
  node.report.on_opening();
  node.stays({}, 1s);
  CHECK_EQ(node.times("WATCHDOG=1"), 2);
}

TEST_CASE("service report: without a watchdog no shard is asked") {
  reported node(0s);
  node.stays({}, 5s);
  CHECK(node.heard == std::vector<std::string>{"STATUS=serves", "READY=1"});
  CHECK(node.asked.empty());
}

TEST_CASE("service report: what a busy manager did not take is said again") {
  reported node(0s);
  node.takes = false;
  node.stays({}, 1s);
  node.takes = true;
  node.stays({}, 1s);
  CHECK(node.heard == std::vector<std::string>{"STATUS=serves", "READY=1"});
}

}  // namespace
}  // namespace bv::tools
