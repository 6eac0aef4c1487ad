#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/entity_key.hpp"
#include "base/schema/contract.hpp"
#include "protocols/rpc/node_client.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"
#include "tools/server/lua/interpreter/tasks.hpp"
#include "tools/server/lua/session.hpp"

struct lua_State;

namespace bv::repl {

class change_feed;

/// What the functions that scripts call share: one for each
/// session. prelude.lua makes of them what docs/develop/repl.md describes.
struct environment {
  environment(rpc::node_client& asked, session_options chosen);
  ~environment();
  static environment& of(lua_State* in);

  rpc::node_client& node;
  const session_options options;
  static constexpr std::size_t others_max = 256;
  /// The node as others know it, by principal; each may be a connection.
  std::map<std::string, std::unique_ptr<rpc::node_client>> others;
  machine lua;
  tasks work;
  std::unique_ptr<change_feed> changes;
  const std::string id_prefix;  ///< of this session's command ids
  std::uint64_t ids_made = 0;
  std::string chunk;  ///< the text that runs: functions that are sent elsewhere are found in it
  std::map<std::string, std::set<std::string>, std::less<>> seen;  ///< ids by type

  /// The node as the one knows it who asks now: queries say
  /// nobody's name. Raises an error if nobody may speak for them.
  rpc::node_client& asked(lua_State* in);
  [[nodiscard]] const schema::aggregate_contract* find_aggregate(std::string_view name) const;
  /// Differs from all that were made before, here or elsewhere.
  std::string fresh_id();
  /// Nothing of a chunk goes on.
  void end_chunk();
  /// So that completion can offer it.
  void remember(const entity_key& key);
};

// Each adds its functions to the table on top of the stack, which prelude.lua gets.
void open_basics(lua_State* in);       ///< basics.cpp: errors, printing, guards of the sandbox
void open_actors(lua_State* in);       ///< actors.cpp: commands, states, histories
void open_queries(lua_State* in);      ///< queries.cpp: queries, the cluster
void open_events(lua_State* in);       ///< events.cpp: streams of events
void open_help(lua_State* in);         ///< help.cpp
void open_definitions(lua_State* in);  ///< definition.cpp: aggregates, read models and sagas written in Lua

/// basics.cpp: defines the globals of checks.lua. It needs no environment.
void open_checks(lua_State* in);

/// extension.cpp: what this session has besides.
void open_extension(lua_State* in);

}  // namespace bv::repl
