// Runs a workflow function in a coroutine, which stays suspended between two steps. The coroutines of many runs share
// a few machines, and are only a cache: a run that has lost its coroutine, or finds its machine busy, replays the
// function from its start. Both give the same decision.
#include "tools/server/lua/defined/sagas/lua_workflow.hpp"

#include <array>
#include <mutex>
#include <set>
#include <utility>

#include "base/hash.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/defined/sagas/workflow_run.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

const char coroutines_key = 0;  ///< its address, in the registry: the suspended coroutines by ticket

/// A run with a longer history waits for its machine, which takes less time than a replay.
constexpr std::size_t replayed_steps_max = 24;

/// Threads: the one that holds `mutex`.
struct shared_machine {
  void drop(lua_Integer ticket) {
    if (tickets.erase(ticket) == 0) return;
    auto* const in = lua->state();
    lua_rawgetp(in, LUA_REGISTRYINDEX, &coroutines_key);
    lua_pushnil(in);
    lua_rawseti(in, -2, ticket);
    lua_pop(in, 1);
  }

  /// Drops the oldest coroutines until the bounds hold. Memory is reduced to half of its bound, so that this is rare.
  void trim() {
    if (tickets.size() > machine_coroutines_max) drop(*tickets.begin());
    if (lua->held_bytes() <= machine_coroutines_bytes_max) return;
    lua_gc(lua->state(), LUA_GCCOLLECT);
    while (lua->held_bytes() > machine_coroutines_bytes_max / 2 && !tickets.empty()) {
      for (const auto kept = tickets.size() / 2; tickets.size() > kept;) drop(*tickets.begin());
      lua_gc(lua->state(), LUA_GCCOLLECT);
    }
  }

  std::mutex mutex;
  std::unique_ptr<machine> lua;  ///< null until its first use
  std::set<lua_Integer> tickets;
  lua_Integer last_ticket = 0;
};

struct workflow_parts {
  explicit workflow_parts(std::shared_ptr<const saga_script> functions) : script(std::move(functions)) {}

  const std::shared_ptr<const saga_script> script;
  std::array<shared_machine, shared_machines_count> machines;
};

/// Stores the coroutine on top of the stack.
void keep_coroutine(lua_State* in, lua_Integer ticket) {
  if (lua_rawgetp(in, LUA_REGISTRYINDEX, &coroutines_key) == LUA_TNIL) {
    lua_pop(in, 1);
    lua_newtable(in);
    lua_pushvalue(in, -1);
    lua_rawsetp(in, LUA_REGISTRYINDEX, &coroutines_key);
  }
  lua_pushvalue(in, -2);
  lua_rawseti(in, -2, ticket);
  lua_pop(in, 1);
}

class lua_workflow_session final : public sagas::workflow_session {
 public:
  lua_workflow_session(std::shared_ptr<workflow_parts> parts, entity_key run, sagas::saga_input input)
      : parts_(std::move(parts)),
        machine_(parts_->machines.at(hash64(run.id()) % shared_machines_count)),
        run_(std::move(run)),
        input_(std::move(input)) {}

  /// A coroutine that cannot be dropped now is evicted later.
  ~lua_workflow_session() override {
    if (ticket_ == 0) return;
    const std::unique_lock lock(machine_.mutex, std::try_to_lock);
    if (lock) machine_.drop(ticket_);
  }
  lua_workflow_session(const lua_workflow_session&) = delete;
  lua_workflow_session& operator=(const lua_workflow_session&) = delete;

  void resume(const sagas::run::state& state, sagas::decision_handler done) override {
    auto decision = decide_on_shared_machine(state);
    if (!decision) decision = decide_alone(state);
    if (!*decision) decision->error().kind = error_kind::internal;  // no retry can repair a script
    done(*std::move(decision));
  }

  void plan_compensation(const sagas::run::state& before, const std::vector<sagas::run::outcome>& outcomes,
                         sagas::decision_handler done) override {
    auto decision = decide_alone(before, &outcomes);
    if (!decision) decision.error().kind = error_kind::internal;
    done(std::move(decision));
  }

 private:
  /// Nothing if the machine is busy, or if the function lacked memory that other runs may hold.
  std::optional<result<sagas::workflow_decision>> decide_on_shared_machine(const sagas::run::state& state) {
    const auto& functions = *parts_->script->functions;
    std::unique_lock lock(machine_.mutex, std::try_to_lock);
    if (!lock && state.history.size() <= replayed_steps_max) return std::nullopt;
    if (!lock) lock.lock();
    if (!machine_.lua) machine_.lua = functions.take().value_or(nullptr);
    if (!machine_.lua) return std::nullopt;
    const bool is_suspended = machine_.tickets.contains(ticket_);
    if (!is_suspended) progress_ = {};
    workflow_context context{*parts_->script, run_, state, progress_};
    const auto ran = functions.run_on(*machine_.lua, [&](lua_State* in) {
      budget_for_payloads(in, state.input.size() + state.history_size_bytes);
      if (is_suspended) {
        lua_rawgetp(in, LUA_REGISTRYINDEX, &coroutines_key);
        lua_rawgeti(in, -1, ticket_);
      } else {
        push_new_coroutine(in);
        keep_coroutine(in, machine_.last_ticket + 1);
        ticket_ = ++machine_.last_ticket;
        machine_.tickets.insert(ticket_);
      }
      execute(in, context);
    });
    progress_.instructions += machine_.lua->steps();
    const bool lacked_memory = machine_.lua->stopped() == machine::stop::memory;
    if (!ran || !*context.decision || !std::holds_alternative<sagas::step_request>(**context.decision))
      machine_.drop(std::exchange(ticket_, 0));
    machine_.trim();
    if (lacked_memory) return std::nullopt;
    if (!ran) return result<sagas::workflow_decision>(failure(ran.error()));
    return std::move(context.decision);
  }

  /// Replays on a pooled machine. A suspended coroutine of this run stays valid, and catches up when it is resumed.
  result<sagas::workflow_decision> decide_alone(const sagas::run::state& state,
                                                const std::vector<sagas::run::outcome>* compensated = nullptr) {
    workflow_progress progress;
    workflow_context context{*parts_->script, run_, state, progress, compensated};
    BV_TRY(parts_->script->functions->run([&](lua_State* in) {
      budget_for_payloads(in, state.input.size() + state.history_size_bytes);
      push_new_coroutine(in);
      execute(in, context);
    }));
    return *std::move(context.decision);
  }

  /// The coroutine has the function and its two arguments on its stack.
  void push_new_coroutine(lua_State* in) {
    auto* const coroutine = lua_newthread(in);
    pure_functions::push(in, {"run"});
    lua_Debug function{};
    lua_pushvalue(in, -1);
    lua_getinfo(in, ">S", &function);
    last_line_ = function.lastlinedefined;
    push_workflow_run(in);
    push_json_text(in, *static_cast<const std::string*>(input_.get()), parts_->script->input);
    lua_xmove(in, coroutine, 3);
  }

  /// Resumes the coroutine on top of the stack. Sets `context.decision`, or raises the function's error.
  void execute(lua_State* in, workflow_context& context) const {
    set_workflow_context(in, context);
    const log_scope logging(run_.text(), [&] {
      return context.state.replans || context.progress.replay.position() < context.state.history.size();
    });
    auto* const coroutine = lua_tothread(in, -1);
    int results = 0;
    const int status = lua_resume(coroutine, in, lua_status(coroutine) == LUA_YIELD ? 0 : 2, &results);
    if (status == LUA_YIELD) return;
    // The stack of a failed coroutine is not unwound, so it tells the line also for a limit that was exceeded.
    const int line = status == LUA_OK ? last_line_ : current_line(coroutine);
    pure_functions::blame(in, line);
    if (status == LUA_OK) {
      for (int extra = 2; extra <= results; ++extra)
        if (!lua_isnil(coroutine, extra)) raise_misuse(in, "too many results: a workflow returns one value or none");
      lua_settop(coroutine, 1);
    }
    lua_xmove(coroutine, in, 1);
    if (status == LUA_OK)
      context.decision = decision_for_return(in, context, line);
    else if (pure_functions::is_rejection(in))
      context.decision = decision_for_rejection(context, error_at(in, -1), line);
    else
      lua_error(in);
  }

  const std::shared_ptr<workflow_parts> parts_;
  shared_machine& machine_;
  const entity_key run_;
  const sagas::saga_input input_;
  workflow_progress progress_;  ///< of the suspended coroutine
  lua_Integer ticket_ = 0;      ///< of that coroutine; 0: none
  int last_line_ = 0;           ///< of the function
};

class lua_workflow final : public sagas::workflow {
 public:
  explicit lua_workflow(std::shared_ptr<workflow_parts> parts) : parts_(std::move(parts)) {}

  std::unique_ptr<sagas::workflow_session> open(const entity_key& run, sagas::saga_input input) const override {
    return std::make_unique<lua_workflow_session>(parts_, run, std::move(input));
  }

 private:
  const std::shared_ptr<workflow_parts> parts_;
};

}  // namespace

std::shared_ptr<const sagas::workflow> make_lua_workflow(std::shared_ptr<const saga_script> script) {
  return std::make_shared<const lua_workflow>(std::make_shared<workflow_parts>(std::move(script)));
}

}  // namespace bv::repl
