#include "tools/server/lua/interpreter/library.hpp"

#include <algorithm>
#include <random>

#include "base/hash.hpp"
#include "tools/server/lua/interpreter/event_stream.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

const char environment_key = 0;  ///< its address, in the registry

std::string random_prefix() {
  std::random_device source;
  std::string drawn;
  for (int i = 0; i < 4; ++i) drawn += std::to_string(source()) + '-';
  return to_hex(hash128(drawn)).substr(0, 20) + '-';
}

}  // namespace

environment::environment(rpc::node_client& asked, session_options chosen)
    : node(asked),
      options(std::move(chosen)),
      lua(options.bounds, options.unsafe),
      work(lua, {options.principal, options.tenant}, options.time),
      changes(std::make_unique<change_feed>(asked, work)),
      id_prefix(random_prefix()) {
  lua_pushlightuserdata(lua.state(), this);
  lua_rawsetp(lua.state(), LUA_REGISTRYINDEX, &environment_key);
}

environment::~environment() = default;

void environment::end_chunk() {
  constexpr std::size_t kept_max = 16;
  changes->clear();
  work.reset();
  if (others.size() > kept_max) others.clear();
}

environment& environment::of(lua_State* in) {
  lua_rawgetp(in, LUA_REGISTRYINDEX, &environment_key);
  auto* found = static_cast<environment*>(lua_touserdata(in, -1));
  lua_pop(in, 1);
  return *found;
}

rpc::node_client& environment::asked(lua_State* in) {
  const auto& principal = work.who().principal;
  if (principal == options.principal) return node;
  auto& other = others[principal];
  if (!other && others.size() <= others_max) other = node.for_principal(principal);
  if (!other && others.size() > others_max)
    raise(in, {error_kind::too_large, "script_limit",
               "a chunk can act as at most " + std::to_string(others_max) + " other users", "as"});
  if (!other)
    raise(in, {error_kind::forbidden, "not_allowed", "this node does not let you act as '" + principal + "'", {}});
  return *other;
}

const schema::aggregate_contract* environment::find_aggregate(std::string_view name) const {
  const auto& all = node.aggregates();
  const auto found = std::ranges::find(all, name, [](const auto* one) { return std::string_view(one->name()); });
  return found == all.end() ? nullptr : *found;
}

std::string environment::fresh_id() { return id_prefix + std::to_string(++ids_made); }

void environment::remember(const entity_key& key) {
  constexpr std::size_t remembered_max = 1000;
  auto& of_type = seen[std::string(key.type())];
  if (of_type.size() < remembered_max) of_type.emplace(key.id());
}

}  // namespace bv::repl
