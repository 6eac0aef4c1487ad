#include "runtime/turns/executors.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <caf/actor_system.hpp>
#include <caf/resumable.hpp>
#include <caf/send.hpp>
#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <utility>

#include "runtime/node/node.hpp"
#include "runtime/turns/inline_actor.hpp"

namespace bv::runtime {
namespace {

constexpr std::chrono::seconds patience{30};

class function_job final : public caf::resumable {
 public:
  explicit function_job(std::function<void()> action) : action_(std::move(action)) {}
  resume_result resume(caf::execution_unit* /*on*/, std::size_t /*messages_max*/) override {
    action_();
    return done;
  }
  void intrusive_ptr_add_ref_impl() override {}
  void intrusive_ptr_release_impl() override { delete this; }

 private:
  std::function<void()> action_;
};

void submit(executors& to, job_class kind, std::function<void()> action) {
  to.submit(new function_job(std::move(action)), kind);
}

}  // namespace

TEST_CASE("executors: a job that hangs does not stall the jobs that it has submitted") {
  constexpr int rounds = 50;  // from the second on, the watcher exists and nobody is woken
  scheduler threads(2);
  auto& pool = *executors::of(threads.system());
  for (const auto kind : {job_class::foreground, job_class::awaited_seal, job_class::seal, job_class::background})
    for (int round = 0; round < rounds; ++round) {
      const auto outcome = std::make_shared<std::promise<bool>>();
      submit(pool, job_class::foreground, [&pool, kind, outcome] {
        const auto ran = std::make_shared<std::promise<void>>();
        auto seen = ran->get_future();
        submit(pool, kind, [ran] { ran->set_value(); });
        outcome->set_value(seen.wait_for(patience) == std::future_status::ready);
      });
      REQUIRE(outcome->get_future().get());
    }
}

TEST_CASE("executors: an actor with many slow messages lets other jobs run between them") {
  class slow_actor final : public inline_actor {
   public:
    slow_actor(caf::actor_config& config, std::atomic<int>& handled) : inline_actor(config), handled_(handled) {}
    caf::behavior make_behavior() override {
      return {[this](int) {
        for (const auto end = monotonic_now() + std::chrono::milliseconds{6}; monotonic_now() < end;) {
        }
        ++handled_;
      }};
    }

   private:
    bool is_brief(const caf::type_erased_tuple& /*mail*/) override { return false; }
    std::atomic<int>& handled_;
  };
  std::atomic<int> handled{0};
  std::promise<int> handled_before;
  scheduler threads(1);
  auto& pool = *executors::of(threads.system());
  submit(pool, job_class::foreground, [&] {
    const auto slow = threads.system().spawn<slow_actor>(handled);
    for (int i = 0; i < 10; ++i) caf::anon_send(slow, i);
    submit(pool, job_class::foreground, [&] { handled_before.set_value(handled); });
  });
  CHECK(handled_before.get_future().get() == 1);
}

TEST_CASE("executors: as many jobs as there are threads can hang at once") {
  constexpr int count = 4;
  std::atomic<int> started{0};
  std::promise<void> all_started;
  const auto released = all_started.get_future().share();
  scheduler threads(count);
  for (int i = 0; i < count; ++i)
    submit(*executors::of(threads.system()), job_class::foreground, [&, released] {
      if (++started == count) all_started.set_value();
      released.wait_for(patience);
    });
  CHECK(released.wait_for(patience / 2) == std::future_status::ready);
}

}  // namespace bv::runtime
