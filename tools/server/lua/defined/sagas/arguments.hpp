// Reads the arguments of the functions that sagas call. A mistake raises `script_failed`, which parks the run.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

struct lua_State;

namespace bv::repl {

[[noreturn]] void raise_misuse(lua_State* in, std::string message);

/// Gives a function one more budget of memory and instructions for each MiB of its run's input and history.
void budget_for_payloads(lua_State* in, std::size_t size_bytes);

/// The string at `index`. Otherwise raises "write USAGE".
std::string_view string_argument(lua_State* in, int index, std::string_view usage);

/// Whether there is a table of options at `index`, as opposed to nothing. Raises an error for any other value, and for
/// a key that is not in `known`.
bool has_options(lua_State* in, int index, std::initializer_list<std::string_view> known, std::string_view function);

/// An integer within these bounds from the table of options at `index`; 0 if it is absent.
std::int64_t count_option(lua_State* in, int index, const char* name, std::int64_t count_min, std::int64_t count_max);

/// The length of the table at `index`, which must be a list without gaps or named fields.
std::size_t list_argument(lua_State* in, int index, std::string_view what);

inline constexpr std::string_view signal_name_rule =
    "a signal's name must be a string of up to 64 letters, digits, '.', '_' and '-'";

/// The name of a signal at `index`.
std::string signal_argument(lua_State* in, int index);
/// One name, or a list of them.
std::vector<std::string> signals_argument(lua_State* in, int index);
bool is_signal_name(std::string_view name);

/// A signal's payload: a string as it is, nil as an empty string, and any other value as JSON.
std::string payload_argument(lua_State* in, int index);

/// The line of the innermost function of the script, in the text of its rules. 0 if there is none.
int current_line(lua_State* in);

}  // namespace bv::repl
