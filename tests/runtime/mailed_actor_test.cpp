#include "runtime/mailed_actor.hpp"

#include <doctest/doctest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <csignal>
#include <stdexcept>
#include <string>

#include "runtime/replicas/heartbeat_timer.hpp"
#include "sim/world/actor_turns.hpp"

using namespace bv;

namespace {

class thrower final : public runtime::mailed_actor {
 public:
  explicit thrower(caf::actor_config& config, bool at_once) : mailed_actor(config), at_once_(at_once) {}
  caf::behavior make_behavior() override {
    if (at_once_) throw std::runtime_error("nothing to begin with");
    return {[](const runtime::group_tick&) { throw std::logic_error("no such group"); }};
  }

 private:
  const bool at_once_;
};

/// What a process says on its way out that runs a thrower; nothing if it lives on.
std::string last_words(bool at_once) {
  int ends[2];
  REQUIRE(::pipe(ends) == 0);
  const auto child = ::fork();
  if (child == 0) {
    ::signal(SIGABRT, SIG_DFL);  // doctest would report the abort as its own failure
    ::dup2(ends[1], 2);
    sim::actor_turns turns(1, false);
    caf::anon_send(turns.system().spawn<thrower>(at_once), runtime::group_tick{});
    while (turns.run_one()) continue;
    ::_exit(0);
  }
  ::close(ends[1]);
  std::string said;
  for (char next = 0; ::read(ends[0], &next, 1) == 1;) said += next;
  ::close(ends[0]);
  int status = 0;
  REQUIRE(::waitpid(child, &status, 0) == child);
  CHECK(WIFSIGNALED(status));
  return said;
}

}  // namespace

TEST_CASE("mailed actor: one that throws ends the process, which names it, the message and the reason") {
  const auto said = last_words(false);
  CAPTURE(said);
  for (const auto* part : {"thrower threw", "group_tick", "std::logic_error", "no such group"})
    CHECK(said.find(part) != said.npos);
}

TEST_CASE("mailed actor: one that throws before any message is named, too") {
  const auto said = last_words(true);
  CAPTURE(said);
  for (const auto* part : {"thrower threw", "at startup", "nothing to begin with"}) CHECK(said.find(part) != said.npos);
}
