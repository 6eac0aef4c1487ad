// The functions from which testing.lua builds entity(), read_model() and workflow().
#pragma once

#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/memory_workflow.hpp>
#include <deque>
#include <string_view>
#include <vector>

#include "sagas/engine/domain.hpp"
#include "tools/server/lua/defined/sagas/calls.hpp"

namespace bv::repl {

inline constexpr std::string_view default_test_principal = "tester";

/// What the tests of one file work on. Scripts refer to a read model or a run by its index.
struct test_subjects {
  /// Of read models, and separately of runs.
  static constexpr std::size_t count_max = 10'000;

  struct read_model {
    memory_view rows;
    call_targets own{{}};  ///< its queries
  };

  /// `all` must outlive it.
  explicit test_subjects(const std::vector<domain>& all);
  /// Makes it the result of of(), for the life of the machine.
  void open(lua_State* in);
  static test_subjects& of(lua_State* in);

  /// The aggregate whose name is at `index`. Raises an error if there is none.
  [[nodiscard]] const runtime::aggregate_type& aggregate_at(lua_State* in, int index) const;

  const std::vector<domain>& domains;
  call_builders builders;
  std::deque<read_model> read_models;
  std::deque<memory_workflow> runs;
};

/// Raises the error for a mistake in a test, or for an expectation that fails.
[[noreturn]] void raise_test_failure(lua_State* in, std::string message);
/// Raises such an error for a name that is not among the `known` ones.
[[noreturn]] void raise_unknown_subject(lua_State* in, std::string_view kind, std::string_view name,
                                        const std::vector<std::string>& known);
/// The instant at `index`. Raises an error for any other value.
timestamp test_time_at(lua_State* in, int index);
/// The event at `index`, after its upcasters.
runtime::encoded_event given_event_at(lua_State* in, int index, const runtime::aggregate_type& type);
/// Pushes nil and the error as a table, and returns 2. Raises the error if it is a bug and not a rejection.
int push_rejection(lua_State* in, const error& fault);

// Each adds its functions to the table on top of the stack.
void open_entity_tests(lua_State* in);
void open_read_model_tests(lua_State* in);
void open_workflow_tests(lua_State* in);

/// The text of testing.lua.
extern const std::string_view testing_library;

}  // namespace bv::repl
