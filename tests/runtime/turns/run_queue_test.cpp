#include "runtime/turns/run_queue.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <vector>

namespace bv::runtime {
namespace {

using namespace std::chrono_literals;
using enum job_class;

std::vector<job_class> drain(run_queue& queue, duration now, bool expects_commands = false) {
  std::vector<job_class> order;
  while (const auto next = queue.pop(now, expects_commands)) order.push_back(next->kind);
  return order;
}

}  // namespace

TEST_CASE("run queue: shards run before seals, and seals before read models") {
  run_queue queue;
  for (const auto kind : {background, seal, awaited_seal, foreground}) queue.push(nullptr, kind, 0ms);
  CHECK(drain(queue, 0ms) == std::vector{foreground, awaited_seal, seal, background});
  CHECK(queue.empty());
}

TEST_CASE("run queue: a job that is due precedes those that came later") {
  for (const auto kind : {awaited_seal, seal, background}) {
    run_queue queue;
    const auto due = run_queue::delay_of(kind);
    queue.push(nullptr, kind, 0ms);
    queue.push(nullptr, foreground, due - 1us);
    queue.push(nullptr, foreground, due + 1us);
    CHECK(drain(queue, due + 1us) == std::vector{foreground, kind, foreground});
  }
}

TEST_CASE("run queue: a seal waits for expected commands until it is due") {
  run_queue queue;
  queue.push(nullptr, seal, 0ms);
  queue.push(nullptr, background, 0ms);
  CHECK(drain(queue, 0ms, true) == std::vector{background});
  CHECK(drain(queue, run_queue::delay_of(seal), true) == std::vector{seal});
}

}  // namespace bv::runtime
