#include "runtime/turns/request_slices.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace bv::runtime::request_slices_test {

using namespace std::chrono_literals;

/// A mailbox whose requests are letters that take 10 ms each. A slice is 20 ms.
struct slow_shard {
  duration now = 0ms;
  std::string handled;
  std::vector<std::function<void()>> mailbox;
  request_slices<char> requests{
      {.slice = 20ms,
       .now = [this] { return now; },
       .handle =
           [this](char request) {
             handled += request;
             if (request == '+') add("xy");
             now += 10ms;
           },
       .post = [this](std::function<void()> action) { mailbox.push_back(std::move(action)); }}};

  void add(const std::string& letters) {
    for (const char request : letters) requests.add(request);
  }
  void read_mailbox() {
    for (const auto& action : std::exchange(mailbox, {})) action();
  }
};

TEST_CASE("request slices: the requests after a slice wait for the mailbox, and keep their order") {
  slow_shard shard;
  shard.add("abcde");
  CHECK(shard.handled == "ab");
  CHECK(shard.mailbox.size() == 1);
  shard.read_mailbox();
  CHECK(shard.handled == "abcd");
  shard.add("f");
  CHECK(shard.handled == "abcd");
  shard.read_mailbox();
  CHECK(shard.handled == "abcdef");
}

TEST_CASE("request slices: the time between requests does not count") {
  slow_shard shard;
  shard.add("a");
  shard.now += 1h;
  shard.add("b");
  CHECK(shard.handled == "ab");
  shard.read_mailbox();
  shard.now += 1h;
  shard.add("c");
  CHECK(shard.mailbox.empty());
}

TEST_CASE("request slices: requests that a handler adds end the slice only once") {
  slow_shard shard;
  shard.add("a+b");
  CHECK(shard.handled == "a+x");
  CHECK(shard.requests.is_used_up());
  CHECK(shard.mailbox.size() == 1);
  shard.read_mailbox();
  CHECK(shard.handled == "a+xyb");
}

TEST_CASE("request slices: a flush handles each waiting request once") {
  slow_shard shard;
  shard.add("abcde");
  shard.requests.flush();
  CHECK(shard.handled == "abcde");
  shard.read_mailbox();
  CHECK(shard.handled == "abcde");
}

}  // namespace bv::runtime::request_slices_test
