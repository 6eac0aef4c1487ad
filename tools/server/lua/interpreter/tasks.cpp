#include "tools/server/lua/interpreter/tasks.hpp"

#include <algorithm>
#include <utility>

#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {
namespace {

constexpr std::chrono::hours long_time{1};

}  // namespace

/// Tasks that somebody waits for together.
struct task_group {
  int left = 0;
  shared_awaited ended = std::make_shared<awaited>();
};

struct task {
  lua_State* thread = nullptr;
  int reference = LUA_NOREF;  ///< keeps Lua from collecting it
  identity who;
  shared_awaited waits_for;
  std::shared_ptr<task_group> of;
};

namespace {

int continue_task(lua_State* in, int, lua_KContext what) {
  const auto there = std::exchange(reinterpret_cast<task*>(what)->waits_for, nullptr);
  return there->outcome(in);
}

}  // namespace

tasks::tasks(machine& of, identity who, session_time* time)
    : machine_(of), time_(time), at_first_(who), outside_(std::move(who)) {}

tasks::~tasks() = default;

steady_time tasks::now() const { return time_ ? time_->now() : std::chrono::steady_clock::now(); }

std::chrono::nanoseconds tasks::time_left() const { return (time_ ? time_->end() : steady_time::max()) - now(); }

steady_time tasks::deadline(std::chrono::nanoseconds span) const {
  const auto from = now();  // before time_left(), so that the sum stays in range while a real clock advances
  return from + std::min(span, time_left());
}

std::vector<inbox::message> tasks::wait_for_mail(steady_time at_most) {
  if (!time_) return mail_->wait(at_most);
  time_->pass(at_most, [this] { return !mail_->empty() || machine_.interrupted(); });
  return mail_->take();
}

identity& tasks::who() { return running_ ? running_->who : outside_; }

int tasks::wait(lua_State* in, const shared_awaited& what) {
  if (what->outcome) {
    machine_.rest();
    return what->outcome(in);
  }
  if (running_ && running_->thread == in && lua_isyieldable(in) != 0) {
    what->sleeper = running_;
    running_->waits_for = what;
    return lua_yieldk(in, 0, reinterpret_cast<lua_KContext>(running_.get()), continue_task);
  }
  run_until(in, *what);
  return what->outcome(in);
}

void tasks::finish(awaited& what, std::function<int(lua_State*)> outcome) {
  if (const auto late = std::exchange(what.late, std::nullopt)) timers_.erase(*late);
  what.outcome = std::move(outcome);
  if (auto sleeper = what.sleeper.lock()) ready_.push_back(std::move(sleeper));
}

void tasks::after(steady_time moment, std::function<void()> what) { timers_.emplace(moment, std::move(what)); }

void tasks::at_latest(const shared_awaited& what, steady_time moment, std::function<int(lua_State*)> outcome) {
  what->late = timers_.emplace(moment, [this, what, outcome = std::move(outcome)] {
    what->late.reset();
    finish(*what, outcome);
  });
}

void tasks::run_timers() {
  const auto due = now();
  while (!timers_.empty() && timers_.begin()->first <= due) timers_.extract(timers_.begin()).mapped()();
}

void tasks::run_until(lua_State* in, const awaited& done) {
  while (!done.outcome) {
    machine_.check(in);
    if (!ready_.empty()) {
      const auto next = std::move(ready_.front());
      ready_.pop_front();
      resume(in, next);
      continue;
    }
    const auto next_timer = timers_.empty() ? deadline(long_time) : timers_.begin()->first;
    for (const auto& message : wait_for_mail(next_timer)) message();
    run_timers();
    machine_.rest();
  }
}

int tasks::together(lua_State* in, int index, int count) {
  index = lua_absindex(in, index);
  const auto all = std::make_shared<task_group>();
  all->left = count;
  if (count <= 0) return 0;
  for (int i = 0; i < count; ++i) {
    auto made = std::make_shared<task>();
    made->thread = lua_newthread(in);
    made->reference = luaL_ref(in, LUA_REGISTRYINDEX);
    made->who = who();
    made->of = all;
    lua_pushvalue(in, index);
    lua_xmove(in, made->thread, 1);
    all_.emplace(made->thread, made);
    ready_.push_back(std::move(made));
  }
  return wait(in, all->ended);
}

void tasks::resume(lua_State* in, const std::shared_ptr<task>& one) {
  const auto before = std::exchange(running_, one);
  int given = 0;
  const int outcome = lua_resume(one->thread, in, 0, &given);
  running_ = before;
  if (outcome == LUA_YIELD) {
    lua_pop(one->thread, given);
    if (!one->waits_for) ready_.push_back(one);  // the script's own coroutine.yield(): others first
    return;
  }
  // An error, which prelude.lua catches, is here only because the machine stops the script: run_until() finds that out.
  luaL_unref(in, LUA_REGISTRYINDEX, one->reference);
  all_.erase(one->thread);
  if (--one->of->left == 0) finish(*one->of->ended, [](lua_State*) { return 0; });
}

void tasks::reset() {
  ++chunk_;
  for (const auto& [thread, one] : all_) luaL_unref(machine_.state(), LUA_REGISTRYINDEX, one->reference);
  all_.clear();
  ready_.clear();
  timers_.clear();
  running_ = nullptr;
  outside_ = at_first_;
}

}  // namespace bv::repl
