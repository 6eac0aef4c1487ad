#pragma once

#include <string>
#include <vector>

#include "tools/server/lua/defined/definitions.hpp"

namespace bv::repl {

/// What a file defines, and where.
struct written_definition {
  actor_definition what;
  std::string place;  ///< cinema.lua:12
};

/// Runs files that only define, each apart from the others, and gives what they define: aggregates first.
/// Errors: those of reading a file, `script_failed`, `script_limit`, `bad_declaration`; they tell file and line.
result<std::vector<written_definition>> read_lua_files(const std::vector<std::string>& files);

/// The files and the modules that they require, sorted. If a file fails to load, its modules up to the failure are
/// included, also a missing one.
std::vector<std::string> lua_files_used(const std::vector<std::string>& files);

/// definitions::take() for each; an error tells file and line. `stored`: the contracts of a data folder.
result<void> take_all(definitions& into, const std::vector<written_definition>& all,
                      const std::vector<domain>& compiled,
                      const std::vector<const schema::aggregate_contract*>& stored = {});

/// The domains of the files, as every node makes them. `log`: see definitions::log_to(). Errors: those of
/// read_lua_files() and take_all().
result<std::vector<domain>> domains_of_files(const std::vector<std::string>& files, const std::vector<domain>& compiled,
                                             const std::vector<const schema::aggregate_contract*>& stored = {},
                                             const runtime::note_handler& log = {});

/// `compiled` and those together, linked.
result<domain_list> with_lua_files(const domain_list& compiled, const std::vector<std::string>& files,
                                   const runtime::note_handler& log = {});

}  // namespace bv::repl
