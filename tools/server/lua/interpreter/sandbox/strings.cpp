// find, match, gmatch and gsub as §6.4 of Lua's manual has them, on patterns that can be stopped.
#include <string.h>  // memmem, which std::string_view has no match for: it is linear

#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/sandbox/strings.hpp"

namespace bv::repl {
namespace {

std::string_view subject_argument(lua_State* in, int index) {
  std::size_t size = 0;
  const char* text = luaL_checklstring(in, index, &size);
  return {text, size};
}

std::shared_ptr<const pattern> pattern_argument(lua_State* in, int index, bool anchored) {
  auto read = machine::of(in).patterns.get(subject_argument(in, index), anchored);
  if (!read) raise(in, read.error());
  return *std::move(read);
}

std::optional<pattern::match> search(lua_State* in, const pattern& what, std::string_view subject, std::size_t from) {
  auto& of = machine::of(in);
  auto budget = of.budget();
  const auto before = budget.steps;
  auto found = what.find(subject, from, budget);
  of.charge(in, before - budget.steps);
  if (found) return *std::move(found);
  if (found.error().code != "too_slow") raise(in, found.error());
  raise(in, {error_kind::too_large, "script_limit", found.error().message, "instructions"});
}

/// A place from 1 on, or from the end if it is negative, as an offset; beyond the text: nothing.
std::optional<std::size_t> start_argument(lua_State* in, int index, std::size_t size) {
  const auto given = luaL_optinteger(in, index, 1);
  const auto length = static_cast<lua_Integer>(size);
  const auto from = given > 0 ? given : given == 0 || given < -length ? 1 : length + given + 1;
  if (from > length + 1) return std::nullopt;
  return static_cast<std::size_t>(from - 1);
}

void push_capture(lua_State* in, std::string_view subject, const pattern::capture& one) {
  if (one.is_place)
    lua_pushinteger(in, static_cast<lua_Integer>(one.begin) + 1);
  else
    push_text(in, subject.substr(one.begin, one.size));
}

/// The whole match if nothing is captured, unless `only_captures`.
int push_captures(lua_State* in, std::string_view subject, const pattern::match& found, bool only_captures) {
  luaL_checkstack(in, static_cast<int>(found.captures.size()) + 1, "too many captures");
  if (found.captures.empty() && !only_captures) {
    push_text(in, subject.substr(found.begin, found.end - found.begin));
    return 1;
  }
  for (const auto& one : found.captures) push_capture(in, subject, one);
  return static_cast<int>(found.captures.size());
}

int find_plain(lua_State* in, std::string_view subject, std::string_view what, std::size_t from) {
  const auto rest = subject.substr(from);
  const void* found = memmem(rest.data(), rest.size(), what.data(), what.size());
  machine::of(in).charge(in, rest.size() / 16);
  if (!found) {
    lua_pushnil(in);
    return 1;
  }
  const auto begin = static_cast<const char*>(found) - subject.data();
  lua_pushinteger(in, begin + 1);
  lua_pushinteger(in, begin + static_cast<lua_Integer>(what.size()));
  return 2;
}

int find_or_match(lua_State* in, bool find) {
  const auto subject = subject_argument(in, 1), text = subject_argument(in, 2);
  const auto from = start_argument(in, 3, subject.size());
  if (!from) {
    lua_pushnil(in);
    return 1;
  }
  if (find && (lua_toboolean(in, 4) != 0 || text.find_first_of("^$*+?.([%-") == text.npos))
    return find_plain(in, subject, text, *from);
  const auto found = search(in, *pattern_argument(in, 2, true), subject, *from);
  if (!found) {
    lua_pushnil(in);
    return 1;
  }
  if (!find) return push_captures(in, subject, *found, false);
  lua_pushinteger(in, static_cast<lua_Integer>(found->begin) + 1);
  lua_pushinteger(in, static_cast<lua_Integer>(found->end));
  return 2 + push_captures(in, subject, *found, true);
}

int string_find(lua_State* in) { return find_or_match(in, true); }
int string_match(lua_State* in) { return find_or_match(in, false); }

/// After a match an empty one at its end does not count again.
std::optional<pattern::match> search_on(lua_State* in, const pattern& what, std::string_view subject, std::size_t from,
                                        lua_Integer last_end) {
  auto found = search(in, what, subject, from);
  if (!found || static_cast<lua_Integer>(found->end) != last_end) return found;
  if (from >= subject.size() || what.anchored()) return std::nullopt;
  return search(in, what, subject, from + 1);
}

/// Upvalues: subject, pattern, where to go on, where the last match ended.
int next_match(lua_State* in) {
  const auto subject = text_at(in, lua_upvalueindex(1));
  const auto from = static_cast<std::size_t>(lua_tointeger(in, lua_upvalueindex(3)));
  if (from > subject.size()) return 0;
  const auto found = search_on(in, *pattern_argument(in, lua_upvalueindex(2), false), subject, from,
                               lua_tointeger(in, lua_upvalueindex(4)));
  lua_pushinteger(in, found ? static_cast<lua_Integer>(found->end) : static_cast<lua_Integer>(subject.size()) + 1);
  lua_copy(in, -1, lua_upvalueindex(3));
  lua_replace(in, lua_upvalueindex(4));
  return found ? push_captures(in, subject, *found, false) : 0;
}

int string_gmatch(lua_State* in) {
  const auto subject = subject_argument(in, 1);
  pattern_argument(in, 2, false);
  const auto from = start_argument(in, 3, subject.size());
  lua_settop(in, 2);
  lua_pushinteger(in, from ? static_cast<lua_Integer>(*from) : static_cast<lua_Integer>(subject.size()) + 1);
  lua_pushinteger(in, -1);
  lua_pushcclosure(in, next_match, 4);
  return 1;
}

/// `%1` in a replacement.
void append_filled(std::string& to, lua_State* in, std::string_view replacement, std::string_view subject,
                   const pattern::match& found) {
  for (std::size_t i = 0; i < replacement.size(); ++i) {
    if (replacement[i] != '%') {
      to.push_back(replacement[i]);
      continue;
    }
    const char which = ++i < replacement.size() ? replacement[i] : '\0';
    const auto number = static_cast<std::size_t>(which - '1');
    if (which == '%')
      to.push_back('%');
    else if (which == '0' || (which == '1' && found.captures.empty()))
      to.append(subject, found.begin, found.end - found.begin);
    else if (which >= '1' && which <= '9' && number < found.captures.size()) {
      push_capture(in, subject, found.captures[number]);
      to.append(text_at(in, -1));
      lua_pop(in, 1);
    } else {
      raise_invalid(in, "bad_pattern",
                    "a replacement may hold %0 to %" + std::to_string(std::max<std::size_t>(found.captures.size(), 1)) +
                        " here, and %% for '%'");
    }
  }
}

void append_replacement(std::string& to, lua_State* in, std::string_view subject, const pattern::match& found) {
  const int type = lua_type(in, 3);
  if (type == LUA_TSTRING || type == LUA_TNUMBER) return append_filled(to, in, text_at(in, 3), subject, found);
  if (type == LUA_TTABLE) {
    push_captures(
        in, subject,
        {found.begin, found.end, {found.captures.begin(), found.captures.begin() + (found.captures.empty() ? 0 : 1)}},
        false);
    lua_gettable(in, 3);
  } else {
    lua_pushvalue(in, 3);
    lua_call(in, push_captures(in, subject, found, false), 1);
  }
  if (lua_toboolean(in, -1) == 0)
    to.append(subject, found.begin, found.end - found.begin);
  else if (lua_isstring(in, -1) != 0)
    to.append(text_at(in, -1));
  else
    raise_invalid(in, "wrong_type", std::string("a replacement must be a string, not a ") + luaL_typename(in, -1));
  lua_pop(in, 1);
}

int string_gsub(lua_State* in) {
  const auto subject = subject_argument(in, 1);
  const auto what = pattern_argument(in, 2, true);
  const int type = lua_type(in, 3);
  luaL_argexpected(in, type == LUA_TNUMBER || type == LUA_TSTRING || type == LUA_TFUNCTION || type == LUA_TTABLE, 3,
                   "string/function/table");
  if (type == LUA_TNUMBER) lua_tostring(in, 3);
  const auto count_max = luaL_optinteger(in, 4, static_cast<lua_Integer>(subject.size()) + 1);
  auto& of = machine::of(in);
  std::string made;
  std::size_t done = 0;
  lua_Integer count = 0, last_end = -1;
  while (count < count_max && done <= subject.size()) {
    const auto found = search_on(in, *what, subject, done, last_end);
    if (!found) break;
    made.append(subject, done, found->begin - done);
    const auto before = made.size();
    append_replacement(made, in, subject, *found);
    of.charge(in, made.size() - before);
    of.charge_memory(in, made.size());
    done = found->end;
    last_end = static_cast<lua_Integer>(found->end);
    ++count;
    if (what->anchored()) break;
  }
  made.append(subject, std::min(done, subject.size()));
  push_text(in, made);
  lua_pushinteger(in, count);
  return 2;
}

}  // namespace

void open_strings(lua_State* in) {
  lua_getglobal(in, LUA_STRLIBNAME);
  set_functions(in, {{"find", string_find}, {"match", string_match}, {"gmatch", string_gmatch}, {"gsub", string_gsub}});
  lua_pop(in, 1);
}

}  // namespace bv::repl
