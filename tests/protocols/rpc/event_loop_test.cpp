#include "protocols/rpc/event_loop.hpp"

#include <doctest/doctest.h>

#include <future>
#include <thread>

namespace rpc_tests {

using namespace bv;
using rpc::event_loop;

TEST_CASE("event loop: jobs of many threads all run, each thread's in order") {
  constexpr int threads = 4, jobs = 2'000;
  event_loop loop;
  std::vector<std::vector<int>> seen(threads);  // written by the loop alone
  std::vector<std::thread> posting;
  for (int who = 0; who < threads; ++who)
    posting.emplace_back([&, who] {
      for (int i = 0; i < jobs; ++i) CHECK(loop.box()->post([&, who, i] { seen[who].push_back(i); }));
    });
  for (auto& one : posting) one.join();
  loop.run([&] {
    for (const auto& one : seen) {
      CHECK(one.size() == jobs);
      CHECK(std::is_sorted(one.begin(), one.end()));
    }
  });
}

TEST_CASE("event loop: an answer from another thread comes as a promise of the loop") {
  event_loop loop;
  std::promise<int> got;
  kj::Promise<void> under_way = nullptr;
  std::thread answering;
  loop.run([&] {
    under_way = loop.answer_of<int>([&](auto handler) { answering = std::thread([handler] { handler(42); }); })
                    .then([&](const result<int>& answer) { got.set_value(*answer); })
                    .eagerlyEvaluate(nullptr);
  });
  CHECK(got.get_future().get() == 42);
  answering.join();
  loop.run([&] { under_way = nullptr; });
}

TEST_CASE("event loop: what comes after its end is refused, answers too") {
  std::shared_ptr<event_loop::mailbox> box;
  std::function<void(result<int>)> late;
  {
    event_loop loop;
    box = loop.box();
    loop.run([&] { loop.answer_of<int>([&](auto handler) { late = handler; }).detach([](kj::Exception&&) {}); });
  }
  late(1);
  CHECK_FALSE(box->post([] { FAIL("nobody runs this"); }));
}

}  // namespace rpc_tests
