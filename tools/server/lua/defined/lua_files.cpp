#include "tools/server/lua/defined/lua_files.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "sagas/engine/linking/link_domains.hpp"
#include "tools/server/lua/defined/core/access_notes.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/sagas/lua_saga.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/definition.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/sandbox.hpp"
#include "tools/server/lua/interpreter/sources/modules.hpp"
#include "tools/server/lua/interpreter/values/helpers.hpp"

namespace bv::repl {
namespace {

constexpr std::size_t definitions_max = 1000;

struct file_in_reading {
  const std::string& name;
  const std::string& text;
  std::vector<written_definition>& found;
};

std::string title_of(const actor_definition& what) {
  const auto version = what.kind == definition_kind::saga ? saga_version(what.declaration).value_or(1) : 1;
  return std::string(word_for(what.kind)) + " " + what.name +
         (version > 1 ? " at version " + std::to_string(version) : "");
}

/// `event[1] == "hold_expired"` is never true, and nothing else would ever say so. Neither is it of a local that was
/// given `event[1]`.
result<void> check_comparisons(const actor_definition& what) {
  static const re2::RE2 compared(R"((\[1\]|\w+)\s*[=~]=\s*["']([a-z]\w*_\w+)["'])");
  re2::StringPiece rest(what.rules.text);
  for (std::string left, name; re2::RE2::FindAndConsume(&rest, compared, &left, &name);) {
    const auto declares = [&](const char* part) {
      return table_in(what.declaration, part, "").value_or(boost::json::object()).contains(name);
    };
    if ((declares("commands") || declares("events")) &&
        (left == "[1]" || re2::RE2::PartialMatch(what.rules.text, "local " + left + R"(\s*=\s*\w+\[1\])")))
      return bad_declaration(name, "handlers receive names in their JSON form: compare with \"" + camel_case(name) +
                                       "\", not with \"" + name + "\"");
  }
  return {};
}

/// aggregate(name, definition), and its like: the file and the kind are upvalues.
int note_definition(lua_State* in) {
  auto& file = *static_cast<file_in_reading*>(lua_touserdata(in, lua_upvalueindex(1)));
  const auto kind = static_cast<definition_kind>(lua_tointeger(in, lua_upvalueindex(2)));
  lua_Debug caller{};
  if (lua_getstack(in, 1, &caller) != 0) lua_getinfo(in, "Sl", &caller);
  const auto path = caller.source && caller.source[0] == '@' ? caller.source + 1 : file.name;
  written_definition made{definition_in(in, kind, file.text), path + ":" + std::to_string(caller.currentline)};
  for (const auto& other : file.found)
    if (title_of(other.what) == title_of(made.what))
      raise_invalid(in, "bad_declaration", "the " + title_of(made.what) + " is defined already, at " + other.place);
  if (file.found.size() == definitions_max)
    raise_invalid(in, "bad_declaration", "a node supports at most " + std::to_string(definitions_max) + " definitions");
  file.found.push_back(std::move(made));
  return 0;
}

std::set<std::string> defined_globals(lua_State* in) {
  std::set<std::string> names;
  lua_pushglobaltable(in);
  for (lua_pushnil(in); lua_next(in, -2) != 0; lua_pop(in, 1))
    if (lua_type(in, -2) == LUA_TSTRING) names.emplace(text_at(in, -2));
  lua_pop(in, 1);
  return names;
}

/// `module_paths` receives the modules that the file requires, also if it fails.
result<void> read_lua_file(const std::string& name, std::vector<written_definition>& found,
                           std::set<std::string>& module_paths) {
  BV_ASSIGN(const auto text, read_lua_text(name));
  module_loader modules(std::filesystem::path(name).parent_path().string());
  file_in_reading file{name, text, found};
  auto done = machine({}, false).run([&](lua_State* in) {
    open_pure_lua(in);
    modules.open(in);
    for (const auto kind : {definition_kind::aggregate, definition_kind::view, definition_kind::saga,
                            definition_kind::invariant, definition_kind::schedule}) {
      kind == definition_kind::schedule ? push_helpers(in) : static_cast<void>(lua_pushglobaltable(in));
      lua_pushlightuserdata(in, &file);
      lua_pushinteger(in, static_cast<lua_Integer>(kind));
      lua_pushcclosure(in, note_definition, 2);
      lua_setfield(in, -2, std::string(word_for(kind)).c_str());
      lua_pop(in, 1);
    }
    if (load_text(in, text, "@" + name) != LUA_OK) lua_error(in);
    const auto built_in = defined_globals(in);
    const auto first = found.size();
    lua_call(in, 0, 0);
    for (const auto& global : defined_globals(in))
      if (!built_in.contains(global))
        for (auto i = first; i < found.size(); ++i) mark_file_global(found[i].what.rules, global);
  });
  module_paths.insert(modules.paths().begin(), modules.paths().end());
  if (done) return {};
  auto& why = done.error();
  if (why.code == "script_limit") why.context = name;
  if (why.message.find("a nil value (global '") != why.message.npos)
    why.message += "; a definition file may only call require, aggregate, view, saga, schedule and invariant";
  return done;
}

}  // namespace

result<std::vector<written_definition>> read_lua_files(const std::vector<std::string>& files) {
  std::vector<written_definition> all;
  std::set<std::string> module_paths;
  for (const auto& name : files) BV_TRY(read_lua_file(name, all, module_paths));
  std::ranges::stable_sort(all, {}, [](const written_definition& one) { return one.what.kind; });
  return all;
}

std::vector<std::string> lua_files_used(const std::vector<std::string>& files) {
  std::vector<written_definition> found;
  std::set<std::string> paths(files.begin(), files.end());
  for (const auto& name : files) static_cast<void>(read_lua_file(name, found, paths));
  return {paths.begin(), paths.end()};
}

result<void> take_all(definitions& into, const std::vector<written_definition>& all,
                      const std::vector<domain>& compiled,
                      const std::vector<const schema::aggregate_contract*>& stored) {
  for (const auto& one : all) {
    const auto before = std::ranges::find_if(stored, [&](const auto* old) { return old->name() == one.what.name; });
    auto taken = check_comparisons(one.what);
    if (taken) taken = into.take(one.what, compiled, before == stored.end() ? nullptr : *before);
    if (taken) continue;
    taken.error().message.insert(0, one.place + ": " + title_of(one.what) + ": ");
    return taken;
  }
  const auto contracts = into.contracts(compiled);
  for (const auto& one : all) {
    if (one.what.kind != definition_kind::aggregate) continue;
    auto found = check_access_targets(*contracts.at(one.what.name), contracts);
    if (found) continue;
    found.error().message.insert(0, one.place + ": " + title_of(one.what) + ": ");
    return found;
  }
  return {};
}

result<std::vector<domain>> domains_of_files(const std::vector<std::string>& files, const std::vector<domain>& compiled,
                                             const std::vector<const schema::aggregate_contract*>& stored,
                                             const runtime::note_handler& log) {
  BV_ASSIGN(const auto written, read_lua_files(files));
  definitions all;
  BV_TRY(take_all(all, written, compiled, stored));
  all.log_to(log);
  return all.domains(compiled);
}

result<domain_list> with_lua_files(const domain_list& compiled, const std::vector<std::string>& files,
                                   const runtime::note_handler& log) {
  auto all = *compiled;
  if (!files.empty()) {
    BV_ASSIGN(const auto more, domains_of_files(files, *compiled, {}, log));
    all.insert(all.end(), more.begin(), more.end());
  }
  BV_ASSIGN(all, sagas::link_domains(std::move(all)));
  return std::make_shared<const std::vector<domain>>(std::move(all));
}

}  // namespace bv::repl
