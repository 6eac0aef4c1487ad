#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/thread_hook.hpp>

#include <algorithm>
#include <thread>

#include "runtime/node/node.hpp"
#include "runtime/turns/executors.hpp"

#if defined(__SANITIZE_THREAD__)
extern "C" void __tsan_ignore_thread_begin();
extern "C" void __tsan_ignore_thread_end();
#endif

namespace bv::runtime {
namespace {

/// Messages that an actor may take before another gets its turn; unlimited by default, which starves.
constexpr std::size_t messages_per_turn = 256;

thread_local bool runs_actors = false;

class thread_marker final : public caf::thread_hook {
 public:
  void init(caf::actor_system&) override {}
  void thread_started() override { runs_actors = true; }
  void thread_terminates() override {}
};

}  // namespace

bool is_scheduler_thread() { return runs_actors; }

struct scheduler::parts {
  using configurer = std::function<void(caf::actor_system_config&)>;
  parts(std::size_t threads, const configurer& more) : system(configure(config, threads, more)) {}

  static caf::actor_system_config& configure(caf::actor_system_config& config, std::size_t threads,
                                             const configurer& more) {
    config.set("scheduler.max-throughput", messages_per_turn);
    executors::install(config);
    // CAF itself would take at least four, which on two cores only take turns.
    config.set("scheduler.max-threads", threads > 0 ? threads : std::max(2u, std::thread::hardware_concurrency()));
    config.add_thread_hook<thread_marker>();
    if (more) more(config);
    return config;
  }

  caf::actor_system_config config;
  caf::actor_system system;
};

scheduler::scheduler(std::size_t threads, const std::function<void(caf::actor_system_config&)>& configure)
    : parts_(std::make_unique<parts>(threads, configure)) {}

// Our actors are gone by now. CAF ends its own, and its threads, by means that ThreadSanitizer can't see, because they
// are inside its shared library: in builds with it, what this thread touches there is not looked at.
scheduler::~scheduler() {
#if defined(__SANITIZE_THREAD__)
  __tsan_ignore_thread_begin();
  parts_.reset();
  __tsan_ignore_thread_end();
#endif
}

caf::actor_system& scheduler::system() { return parts_->system; }

}  // namespace bv::runtime
