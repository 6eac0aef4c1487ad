#include "runtime/send_all.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <set>
#include <string>
#include <thread>

using namespace bv;
using namespace bv::runtime;

namespace {

/// Answers on threads of its own, as a node does.
class busy_gateway final : public gateway {
 public:
  void ask(command_request request, receipt_handler answer) override {
    const std::lock_guard lock(guard_);
    most = std::max(most, ++under_way_);
    seen.insert(request.command_id);
    threads_.emplace_back([this, id = request.command_id, answer = std::move(answer)] {
      {
        const std::lock_guard done(guard_);
        --under_way_;
      }
      if (id == "3") return answer(failure(error_kind::conflict, "refused", "no"));
      if (id == broken) return answer(failure(error_kind::timeout, "lost", "nobody answers"));
      answer(receipt{});
    });
  }
  void view(view_request, view_handler) override {}

  std::string broken;
  std::multiset<std::string> seen;
  int most = 0;

 private:
  std::mutex guard_;
  int under_way_ = 0;
  std::vector<std::jthread> threads_;
};

command_request numbered(std::uint64_t number) {
  command_request made;
  made.command_id = std::to_string(number);
  return made;
}

}  // namespace

TEST_CASE("send_all: each is sent once, so many at a time, and a refusal is an answer") {
  busy_gateway node;
  CHECK(send_all(node, 4, 50, numbered));
  CHECK(node.seen.size() == 50);
  CHECK(std::set<std::string>(node.seen.begin(), node.seen.end()).size() == 50);
  CHECK(node.most <= 4);
  CHECK(send_all(node, 4, 0, numbered));
}

TEST_CASE("send_all: the others are sent even if one fails, and its error is told") {
  busy_gateway node;
  node.broken = "7";
  const auto outcome = send_all(node, 4, 50, numbered);
  REQUIRE_FALSE(outcome);
  CHECK(outcome.error().code == "lost");
  CHECK(node.seen.size() == 50);
}
