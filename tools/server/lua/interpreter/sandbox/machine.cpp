#include "tools/server/lua/interpreter/sandbox/machine.hpp"

#include <time.h>

#include <algorithm>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/assert.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

constexpr int steps_between_looks = 1000;
/// Copying so many bytes takes about as long as an instruction.
constexpr std::size_t bytes_a_step = 16;
constexpr std::size_t large_block_bytes = 1 << 16;
#if defined(__SANITIZE_THREAD__)
constexpr std::uint64_t steps_a_microsecond_min = 5;  // TSan makes allocations and row access about ten times slower
#else
/// A third of what a slow machine does; between two looks it takes some microseconds.
constexpr std::uint64_t steps_a_microsecond_min = 50;
#endif
constexpr std::chrono::microseconds slow_look{100};

/// What Lua's text buffers raise when they don't get memory, which they ask for only once.
constexpr std::string_view no_memory = "not enough memory";

/// The processor's time, not the clock's: who is kept waiting by others does not pay for it.
std::uint64_t worked_us() {
  timespec at{};
  ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &at);  // tidy-allow: clock: ends what runs for ever, decides nothing else
  return static_cast<std::uint64_t>(at.tv_sec) * 1'000'000 + static_cast<std::uint64_t>(at.tv_nsec) / 1000;
}

/// At least worked_us(), and at most `sample_age_max` more. worked_us() is a system call, which takes as long as a short
/// handler, so a thread makes it only once in that time.
std::uint64_t worked_us_upper_bound() {
  constexpr std::chrono::milliseconds sample_age_max{5};
  const auto now = std::chrono::steady_clock::now();  // tidy-allow: clock: as in worked_us()
  thread_local auto sampled_at = now;
  thread_local auto sample_us = worked_us();
  if (now - sampled_at > sample_age_max) {
    sampled_at = now;
    sample_us = worked_us();
  }
  return sample_us + static_cast<std::uint64_t>(std::chrono::ceil<std::chrono::microseconds>(now - sampled_at).count());
}

int call_work(lua_State* in) {
  const auto* work = static_cast<const std::function<void(lua_State*)>*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  (*work)(in);
  return 0;
}

}  // namespace

machine::machine(script_bounds bounds, bool unsafe) : usual_bounds_(bounds), bounds_(bounds), unsafe_(unsafe) {
  state_ = lua_newstate(allocate, this);
  BV_ASSERT(state_, "a Lua state takes 20 KiB");
  // Lua copies this to each of its threads.
  *static_cast<machine**>(lua_getextraspace(state_)) = this;
  lua_sethook(state_, on_count, LUA_MASKCOUNT, steps_between_looks);
}

machine::~machine() { lua_close(state_); }

machine& machine::of(lua_State* any_thread) { return **static_cast<machine**>(lua_getextraspace(any_thread)); }

result<void> machine::run(const std::function<void(lua_State*)>& work) {
  bounds_ = usual_bounds_;
  if (protect(work)) return {};
  // Text buffers, and the stack in Lua 5.4.7, ask for memory only once. A script past its step limit gets none either.
  const auto limit = due() == stop::none ? stop::memory : due();
  if ((refused_size_ > 0 || gave_up_) && stopped_ == stop::none) stopped_ = limit;
  // Describing an error may run the script's own __tostring.
  std::optional<error> raised = stopped_ == stop::none ? std::nullopt : std::optional(reason());
  if (!raised) {
    const std::function<void(lua_State*)> describe = [&raised](lua_State* in) { raised = error_at(in, -1); };
    if (!protect(describe))
      raised = stopped_ == stop::none
                   ? error{error_kind::invalid, "script_failed", "an error that can't be described", {}}
                   : reason();
  }
  if (raised->message == no_memory) {
    stopped_ = limit;
    raised = reason();
  }
  lua_settop(state_, 0);
  return failure(*std::move(raised));
}

/// Leaves the error on the stack, and finds the last one there.
bool machine::protect(const std::function<void(lua_State*)>& work) {
  stopped_ = stop::none;
  refused_size_ = 0;
  gave_up_ = false;
  rest();
  lua_sethook(state_, on_count, LUA_MASKCOUNT, steps_between_looks);
  const int given = lua_gettop(state_);
  lua_pushcfunction(state_, call_work);
  lua_insert(state_, 1);
  lua_pushlightuserdata(state_, const_cast<std::function<void(lua_State*)>*>(&work));
  return lua_pcall(state_, given + 1, 0, 0) == LUA_OK && stopped_ == stop::none;
}

void machine::scale_bounds(std::size_t factor) {
  bounds_.memory_bytes_max = usual_bounds_.memory_bytes_max * factor;
  bounds_.steps_max = usual_bounds_.steps_max * factor;
}

void machine::rest() {
  steps_ = granted_steps_ = 0;
  worked_before_us_ = worked_us_upper_bound();
}

void machine::run_uncharged(const std::function<void()>& work) {
  const auto began_us = worked_us();
  work();
  worked_before_us_ += worked_us() - began_us;
}

void machine::charge_for_time() {
  const auto now = std::chrono::steady_clock::now();  // tidy-allow: clock: as in worked_us()
  if (now - std::exchange(looked_, now) < slow_look) return;
  const auto worked = worked_us();
  if (worked > worked_before_us_) steps_ = std::max(steps_, (worked - worked_before_us_) * steps_a_microsecond_min);
}

search_budget machine::budget() const {
  constexpr std::uint64_t unlimited = std::uint64_t{1} << 60;
  return {unsafe_ ? unlimited : steps_left(), &interrupted_};
}

void machine::charge(lua_State* in, std::uint64_t steps) {
  steps_ += std::min(steps, steps_max() + 1);
  on_count(in, nullptr);
}

void machine::charge_memory(lua_State* in, std::size_t bytes) {
  if (!unsafe_ && held_bytes_ + bytes > bounds_.memory_bytes_max) stopped_ = stop::memory;
  check(in);
}

void machine::check(lua_State* in) { charge(in, 0); }

void machine::hurry(lua_State* thread) { lua_sethook(thread, on_count, LUA_MASKCOUNT, 1); }

/// Called by Lua every so many instructions, and by charge() without `what`.
void machine::on_count(lua_State* in, lua_Debug* what) {
  auto& self = of(in);
  if (what) {
    self.steps_ += steps_between_looks;
    self.charge_for_time();
  }
  if (self.stopped_ == stop::none) self.stopped_ = self.due();
  if (self.stopped_ == stop::none) {
    if (lua_gethookcount(in) == 1) lua_sethook(in, on_count, LUA_MASKCOUNT, steps_between_looks);
    return;
  }
  self.hurry(in);
  self.hurry(self.state_);
  lua_pushlightuserdata(in, &self);  // a message would take memory, which there may be none of
  lua_error(in);
}

/// Why the script must end now, if it must.
machine::stop machine::due() const {
  if (interrupted_) return stop::interrupted;
  return !unsafe_ && steps_ > steps_max() ? stop::steps : stop::none;
}

/// Lua collects its garbage and asks again; only the second time it is final.
void* machine::refuse(std::size_t size) {
  if (std::exchange(refused_size_, size) == 0) return nullptr;
  stopped_ = due() == stop::none ? stop::memory : due();
  hurry(state_);
  return nullptr;
}

void* machine::allocate(void* of, void* block, std::size_t old_size, std::size_t new_size) {
  auto& self = *static_cast<machine*>(of);
  if (!block) old_size = 0;  // else it says what the block is for
  if (new_size == 0) {
    std::free(block);
    self.held_bytes_ -= old_size;
    return nullptr;
  }
  if (new_size > old_size) {
    if (!self.unsafe_ && self.held_bytes_ - old_size + new_size > self.bounds_.memory_bytes_max)
      return self.refuse(new_size);
    self.steps_ += new_size / bytes_a_step;
    // A thousand instructions can fill gigabytes: who is late is not let do that.
    if (new_size > large_block_bytes && self.due() != stop::none) return self.refuse(new_size);
  }
  void* made = std::realloc(block, new_size);
  if (!made) return self.refuse(new_size);
  if (new_size > old_size && self.refused_size_ > 0 && std::exchange(self.refused_size_, 0) != new_size)
    self.gave_up_ = true;
  self.held_bytes_ += new_size - old_size;
  return made;
}

error machine::reason() const {
  switch (stopped_) {
    case stop::interrupted: return {error_kind::unavailable, "interrupted", "interrupted", {}};
    case stop::memory:
      return {error_kind::too_large, "script_limit",
              "the script uses more than " + std::to_string(bounds_.memory_bytes_max >> 20) + " MiB of memory",
              "memory"};
    default:
      return {error_kind::too_large, "script_limit",
              "the script ran " + std::to_string(bounds_.steps_max / 1'000'000) +
                  " million instructions without waiting for anything: check for an infinite loop",
              "instructions"};
  }
}

}  // namespace bv::repl
