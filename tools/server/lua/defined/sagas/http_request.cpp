#include "tools/server/lua/defined/sagas/http_request.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "tools/server/lua/defined/sagas/arguments.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/json_codec.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

constexpr int http_method_index = 2, http_path_index = 3, http_options_index = 4;

/// The value on top as a path segment, a query parameter or a header.
std::string http_text_on_top(lua_State* in, std::string_view what) {
  if (lua_isstring(in, -1) == 0 && !lua_isboolean(in, -1) && !instant_at(in, -1))
    raise_misuse(
        in, std::string(what) + " must be a string, a number, a boolean or an instant, not a " + luaL_typename(in, -1));
  luaL_tolstring(in, -1, nullptr);
  std::string text(text_at(in, -1));
  lua_pop(in, 1);
  return text;
}

std::string path_argument(lua_State* in) {
  if (!lua_istable(in, http_path_index)) return std::string(string_argument(in, http_path_index, http_usage));
  std::vector<std::string> segments(list_argument(in, http_path_index, "the path"));
  lua_Integer position = 0;
  for (auto& segment : segments) {
    lua_rawgeti(in, http_path_index, ++position);
    segment = http_text_on_top(in, "a path segment");
    lua_pop(in, 1);
  }
  return sagas::http_path(segments);
}

/// The names and values in an option, sorted by name.
sagas::http_query pairs_option(lua_State* in, const char* option) {
  const auto usage = [&] { return "`" + std::string(option) + "` must be a table of names and values"; };
  sagas::http_query pairs;
  if (lua_getfield(in, http_options_index, option) != LUA_TNIL) {
    if (!lua_istable(in, -1)) raise_misuse(in, usage());
    for (lua_pushnil(in); lua_next(in, -2) != 0; lua_pop(in, 1)) {
      if (lua_type(in, -2) != LUA_TSTRING) raise_misuse(in, usage());
      pairs.emplace_back(text_at(in, -2), http_text_on_top(in, "a header or a query parameter"));
    }
  }
  lua_pop(in, 1);
  std::ranges::sort(pairs);
  return pairs;
}

bytes body_option(lua_State* in) {
  const bool has_json = lua_getfield(in, http_options_index, "json") != LUA_TNIL;
  const bool has_body = lua_getfield(in, http_options_index, "body") != LUA_TNIL;
  if (has_json && has_body) raise_misuse(in, "a request has either `json` or `body`");
  bytes body;
  if (has_body) body = string_argument(in, -1, R"({body = "TEXT"}, or {json = VALUE})");
  if (has_json) body = encode_json(in, -2);
  lua_pop(in, 2);
  return has_json && body == "[]" ? "{}" : body;
}

}  // namespace

sagas::http_request http_request_argument(lua_State* in) {
  constexpr std::array<std::string_view, 5> methods{"GET", "POST", "PUT", "PATCH", "DELETE"};
  sagas::http_request request;
  request.method = string_argument(in, http_method_index, http_usage);
  if (std::ranges::find(methods, request.method) == methods.end())
    raise_misuse(in, "the method must be GET, POST, PUT, PATCH or DELETE: write " + std::string(http_usage));
  request.path = path_argument(in);
  if (lua_type(in, http_path_index) == LUA_TSTRING && !request.path.starts_with('/'))
    raise_misuse(in, "a path must be a list of segments, or a string that starts with '/'");
  if (!has_options(in, http_options_index, {"json", "body", "query", "headers"}, "http")) return request;
  request.path = sagas::with_query(std::move(request.path), pairs_option(in, "query"));
  for (auto& [name, value] : pairs_option(in, "headers"))
    request.headers.push_back({std::move(name), std::move(value)});
  request.body = body_option(in);
  if (request.method == "GET" && !request.body.empty())
    raise_misuse(in, "a GET request cannot have a body: use {query = {…}}");
  return request;
}

}  // namespace bv::repl
