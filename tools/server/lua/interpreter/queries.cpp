// Queries by their names, and how the cluster stands.
#include <algorithm>

#include "base/schema/json/json.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/patience.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

/// query_names(): as the contracts have them.
int query_names(lua_State* in) {
  const auto& all = environment::of(in).node.queries();
  lua_createtable(in, static_cast<int>(all.size()), 0);
  lua_Integer place = 0;
  for (const auto* one : all) {
    push_text(in, one->name());
    lua_rawseti(in, -2, ++place);
  }
  return 1;
}

/// ask_query(name, parameters)
int ask_query(lua_State* in) {
  auto& around = environment::of(in);
  const auto name = text_argument(in, 1);
  const auto& all = around.node.queries();
  const auto found = std::ranges::find(all, name, [](const auto* one) { return std::string_view(one->name()); });
  if (found == all.end()) raise(in, {error_kind::not_found, "unknown_query", "there is no query '" + name + "'", {}});
  const auto* query = *found;
  std::string body;
  if (lua_istable(in, 2))
    append_object(body, in, 2, query->parameters());
  else if (!lua_isnoneornil(in, 2))
    raise_invalid(in, "wrong_type", query->name() + " takes its parameters by name, as in {limit = 5}");
  schema::message_draft draft(query->parameters());
  draft.set_body(body);
  const auto message = draft.finish();
  if (!message) raise(in, message.error());
  const auto& current = around.work.who().tenant;
  // The session's own tenant may be only a default, which differs from that of its token.
  const auto tenant = current == around.options.tenant ? std::string() : current;
  return ask_patiently<bytes>(
      in, around.work,
      [&node = around.asked(in), tenant, query, parameters = *message](rpc::answer_handler<bytes> answer) {
        node.ask_query(tenant, query->name(), parameters, std::move(answer));
      },
      [query](lua_State* to, const bytes& found) {
        const auto text = schema::to_json(query->answer(), found);
        if (!text) raise(to, text.error());
        push_json_text(to, *text, &query->answer());
        return 1;
      });
}

int cluster_status(lua_State* in) {
  auto& around = environment::of(in);
  return ask_patiently<std::string>(
      in, around.work, [&around](rpc::answer_handler<std::string> answer) { around.node.cluster(std::move(answer)); },
      [](lua_State* to, const std::string& text) {
        push_json_text(to, text, nullptr);
        return 1;
      });
}

}  // namespace

void open_queries(lua_State* in) {
  set_functions(in, {{"query_names", query_names}, {"ask_query", ask_query}, {"cluster_status", cluster_status}});
}

}  // namespace bv::repl
