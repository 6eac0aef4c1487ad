#include "tools/server/lua/defined/lua_view.hpp"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/json/json.hpp"
#include "base/signature.hpp"
#include "base/text/split.hpp"
#include "runtime/shard_rows/scripted_keys.hpp"
#include "tools/server/lua/defined/core/access_notes.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/core/declared_values.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/core/script_log.hpp"
#include "tools/server/lua/defined/view_rows.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

struct declared_query {
  std::string key;  ///< as the script says it
  bool paged;       ///< it has no `answer` of its own
  const schema::query_contract* contract = nullptr;
};

/// What a read model and its queries share.
struct view_parts {
  std::string name;
  std::uint32_t revision = 0;
  runtime::event_order order = runtime::event_order::causal;
  bool handles_deletion = false;
  std::optional<runtime::per_shard_rows> per_shard;
  schema::contract_set types;
  const schema::struct_type* row = nullptr;
  window_series_by_name windows;
  std::vector<followed_event> on;
  std::vector<declared_query> queries;
  std::unique_ptr<pure_functions> functions;
};

class lua_query final : public runtime::query_handler {
 public:
  lua_query(std::shared_ptr<const view_parts> of, const declared_query& which,
            std::shared_ptr<const runtime::projection_view> table)
      : of_(std::move(of)), which_(which), table_(std::move(table)) {}

  const schema::query_contract& contract() const override { return *which_.contract; }

  result<bytes> answer(bytes_view parameters, const runtime::asking& from, std::string_view tenant) const override {
    BV_ASSIGN(const auto asked, schema::to_json(contract().parameters(), parameters));
    BV_TRY(schema::to_stored_message(contract().parameters(), asked));  // not every wire has checked the limits
    const auto status = table_->status();
    if (auto running = check_running(status); !running && !from.accepts_stale) {
      if (status.stopped_at->entity.starts_with(std::string(tenant) + "/"))
        running.error().message += ". Cause: " + status.failed;
      return failure(running.error());
    }
    view_rows rows{
        .type = *of_->row, .tenant = tenant, .windows = of_->windows, .now = from.now, .asked = table_.get()};
    bytes found;
    const log_scope logging({});
    const auto done = of_->functions->run([&](lua_State* in) {
      ask(in, asked, rows, from);
      if (lua_isnil(in, 1))
        raise(in, {error_kind::not_found, "not_found", "the read model has no matching result", {}});
      if (lua_istable(in, 1)) {
        push_text(in, "lag");
        lua_pushinteger(in, static_cast<lua_Integer>(status.events_behind));
        lua_rawset(in, 1);
      }
      found = message_at(in, 1, contract().answer(), "what `ask` returns");
    });
    if (done) return found;
    // The rows of the version before are served meanwhile, and may not be what this one expects.
    if (status.rebuilding && done.error().kind != error_kind::conflict && done.error().kind != error_kind::forbidden)
      return failure(error_kind::unavailable, "projection_not_ready",
                     "the read model " + of_->name + " is being rebuilt; retry shortly");
    return failure(done.error());
  }

 private:
  /// Leaves what the script answers on the stack.
  void ask(lua_State* in, const std::string& parameters, view_rows& rows, const runtime::caller& from) const {
    push_rows(in, rows);
    pure_functions::push(in, {"queries", which_.key, "ask"});
    push_json_text(in, parameters, &contract().parameters());
    if (which_.paged) {
      lua_getfield(in, 3, "limit");
      rows.limit = static_cast<std::size_t>(lua_tointeger(in, -1));
      if (lua_getfield(in, 3, "cursor") == LUA_TSTRING) rows.cursor = text_at(in, -1);
      lua_pop(in, 2);
    }
    lua_rotate(in, 1, -1);
    lua_createtable(in, 0, 2);
    push_text(in, signature::of(from.principal).principal);
    lua_setfield(in, -2, "principal");
    push_roles(in, from.roles);
    lua_setfield(in, -2, "roles");
    pure_functions::call(in, 3, 1);
  }

  const std::shared_ptr<const view_parts> of_;
  const declared_query& which_;
  const std::shared_ptr<const runtime::projection_view> table_;
};

class lua_view final : public runtime::projection {
 public:
  explicit lua_view(std::shared_ptr<const view_parts> of) : of_(std::move(of)) {}

  std::string name() const override { return of_->name; }
  std::uint32_t revision() const override { return of_->revision; }
  runtime::event_order order() const override { return of_->order; }
  std::optional<runtime::per_shard_rows> per_shard() const override { return of_->per_shard; }
  bool handles_deletion() const override { return of_->handles_deletion; }

  std::vector<runtime::event_interest> interests() const override {
    std::map<std::string, std::vector<std::uint16_t>> by_type;
    for (const auto& one : of_->on) by_type[one.of->name()].push_back(one.ordinal);
    std::vector<runtime::event_interest> all;
    for (auto& [type, ordinals] : by_type) {
      std::ranges::sort(ordinals);
      all.push_back({type, std::move(ordinals)});
    }
    return all;
  }

  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& changed) const override {
    const auto on = std::ranges::find_if(of_->on, [&](const followed_event& one) {
      return one.ordinal == event.ordinal && one.of->name() == event.entity.type();
    });
    if (on == of_->on.end()) return {};
    view_rows rows{.type = *of_->row,
                   .tenant = event.entity.tenant(),
                   .windows = of_->windows,
                   .now = event.at,
                   .changed = &changed};
    const log_scope logging(event.entity.text());
    auto done = of_->functions->run([&](lua_State* in) {
      push_rows(in, rows);
      pure_functions::push(in, {"on", on->key});
      push_member(in, on->of->event_root(), event.payload);
      lua_rotate(in, 1, -1);
      push_envelope(in, event);
      pure_functions::call(in, 3, 0);
    });
    // Whoever may ask a query reads this, so it names no entity.
    if (!done) done.error().context += (done.error().context.empty() ? "on " : ", on ") + on->key;
    return done;
  }

 private:
  const std::shared_ptr<const view_parts> of_;
};

/// With the names of parameters as the contract has them.
result<std::string> route_of(const std::string& written, const json::object& parameters, const std::string& where) {
  if (!written.starts_with("/api/") || written.starts_with("/api/actors/"))
    return bad_declaration(where, "a route must begin with /api/, but not with /api/actors/");
  std::string route;
  for (const auto& segment : split(written, '/')) {
    const bool braces = segment.starts_with('{') && segment.ends_with('}');
    const auto name = braces ? segment.substr(1, segment.size() - 2) : "";
    if (braces && !parameters.contains(name))
      return bad_declaration(where, "it names " + segment + ", which is not a parameter of the query");
    if (!braces &&
        segment.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") != segment.npos)
      return bad_declaration(where, "each path segment must be letters, digits, _ and -, or a parameter in braces");
    route += "/" + (braces ? "{" + camel_case(name) + "}" : segment);
  }
  return route;
}

result<declared_query> write_query(contract_writer& to, const std::string& view, const std::string& key,
                                   const json::value& said) {
  const auto where = "queries." + key;
  const auto* query = said.if_object();
  if (!is_name(key) || !query)
    return bad_declaration(where,
                           "write a query as in list_seats = {parameters = {…}, ask = function(query, rows) … end}");
  BV_TRY(only_known(*query, {"doc", "route", "parameters", "answer", "ask", "scope", "everybodys"}, "a query", where));
  if (text_in(*query, "ask") != declared_function) return bad_declaration(where, "a query needs `ask`, a function");
  const auto part = [&](const char* name) -> result<json::object> {
    return query->contains(name) ? table_in(*query, name, "a query", where) : json::object();
  };
  BV_ASSIGN(const auto parameters, part("parameters"));
  BV_ASSIGN(const auto answer, part("answer"));
  const bool paged = !query->contains("answer");
  if (answer.contains("lag") || (paged && (parameters.contains("limit") || parameters.contains("cursor"))))
    return bad_declaration(where, "`limit`, `cursor` and `lag` are added automatically; do not declare them");
  BV_ASSIGN(const auto route,
            route_of(text_in(*query, "route", "/api/views/" + view + "/" + key), parameters, where + ".route"));
  const auto name = type_name(key);
  contract_writer::additions asked{
      " $Bv.doc(" + capnp_text(text_in(*query, "doc", "A query of the read model " + view + ".")) +
          ") $Bv.route(method = \"GET\", path = \"" + route + "\") $Bv.answers(\"" + name + "Answer\")",
      {}},
      told;
  BV_ASSIGN(const auto access, query_access_notes(*query, where));
  asked.notes += access;
  if (paged) {
    asked.fields = {
        {"limit", "UInt32 = 50 $Bv.min(1) $Bv.max(200)"},
        {"cursor", "Text $Bv.optional $Bv.maxLength(2100) $Bv.doc(\"nextCursor from the previous page.\")"}};
    told.fields = {{"items", "List(" + type_name(view) + "Row)"}, {"nextCursor", "Text $Bv.optional"}};
  }
  told.fields.emplace_back("lag", "UInt64 $Bv.doc(\"Number of events that the read model has yet to apply.\")");
  BV_TRY(to.structure(name, parameters, nullptr, false, where + ".parameters", asked));
  BV_TRY(to.structure(name + "Answer", answer, nullptr, true, where + ".answer", told));
  return declared_query{key, paged};
}

result<void> read_view_windows(view_parts& into, const json::object& declaration) {
  if (!declaration.contains("windows")) return {};
  BV_ASSIGN(const auto windows, table_in(declaration, "windows", "a view"));
  for (const auto& [key, value] : windows) {
    const std::string name(key), where = "windows." + name;
    const auto* options = value.if_object();
    if (!is_name(name) || !options)
      return bad_declaration(where, "write a series as in sales = {pane = minutes(1), keep = days(1)}");
    BV_TRY(only_known(*options, {"pane", "keep", "lateness_max"}, "a series", where));
    auto& [stored_name, series] = *into.windows.try_emplace(name).first;
    series.name = stored_name;
    BV_ASSIGN(series.pane, span_in(*options, "pane", {}, where + "."));
    BV_ASSIGN(series.keep, span_in(*options, "keep", {}, where + "."));
    BV_ASSIGN(series.lateness_max, span_in(*options, "lateness_max", series.keep, where + "."));
    if (const auto valid = series.check(); !valid) return bad_declaration(where, valid.error().message);
  }
  return {};
}

result<void> read_view_placement(view_parts& into, const json::object& declaration) {
  const auto* const placement = declaration.if_contains("per_shard");
  if (placement == nullptr || *placement == false) return {};
  if (declaration.contains("windows"))
    return bad_declaration("per_shard",
                           "a view with `windows` cannot be per shard, because a series sums many entities");
  into.per_shard.emplace();
  if (*placement == true) return {};
  const auto is_named = [&](const followed_event& event) { return event.of->name() == placement->get_string(); };
  if (!placement->is_string() || !std::ranges::all_of(into.on, is_named))
    return bad_declaration("per_shard", "it is true, or the type of all events in `on` if each key starts with its ID");
  into.per_shard = runtime::keyed_by_first_part(std::string(placement->get_string()));
  return {};
}

/// The parts of the declaration that the stored rows depend on.
std::string stored_shape_of(const json::object& declaration) {
  std::string text;
  for (const auto* part : {"row", "windows", "per_shard"})
    if (const auto* value = declaration.if_contains(part)) text += json::serialize(*value);
  return text;
}

result<void> read_view_types(view_parts& into, const json::object& declaration) {
  json::object row;
  if (into.windows.empty() || declaration.contains("row")) {
    BV_ASSIGN(row, table_in(declaration, "row", "a view"));
  }
  BV_ASSIGN(const auto queries, table_in(declaration, "queries", "a view"));
  const auto path = "protocols/schema/dev/views/" + into.name + ".capnp", row_name = type_name(into.name) + "Row";
  contract_writer writer;
  BV_TRY(writer.structure(row_name, row, nullptr, true, "row"));
  for (const auto& [key, said] : queries) {
    BV_ASSIGN(auto query, write_query(writer, into.name, key, said));
    into.queries.push_back(std::move(query));
  }
  BV_ASSIGN(into.types, read_contract_file(path, writer.file(path)));
  into.row = into.types.structs.at(path + ":" + row_name).type;
  for (auto& one : into.queries) {
    one.contract = &into.types.queries.at(path + ":" + type_name(one.key));
    for (const auto& field : one.contract->parameters().fields())
      if (field.structure || field.of == schema::kind::list)
        return bad_declaration("queries." + one.key + ".parameters." + field.name,
                               "a parameter is passed in a URL, so it cannot be a table, a list or money");
  }
  return {};
}

}  // namespace

result<domain_view> make_lua_view(const actor_definition& what, const contracts_by_name& aggregates) {
  constexpr std::size_t name_size_max = 48;
  if (!is_name(what.name) || what.name.size() > name_size_max ||
      std::ranges::any_of(what.name, [](char c) { return c >= 'A' && c <= 'Z'; }))
    return bad_declaration("name", "a view name must be up to 48 lowercase letters, digits and _");
  BV_TRY(only_known(what.declaration, {"row", "windows", "order", "per_shard", "handles_deletion", "on", "queries"},
                    "a view"));
  const auto made = std::make_shared<view_parts>();
  made->name = what.name;
  if (const auto* order = what.declaration.if_contains("order"); order && *order != "causal") {
    if (*order != "entity") return bad_declaration("order", R"(it is "causal" or "entity")");
    made->order = runtime::event_order::per_entity;
  }
  BV_ASSIGN(made->handles_deletion, flag_in(what.declaration, "handles_deletion", ""));
  BV_ASSIGN(const auto on, table_in(what.declaration, "on", "a view"));
  BV_ASSIGN(made->on, followed_events(on, aggregates, "on"));
  if (made->on.empty()) return bad_declaration("on", "a view must handle at least one event");
  BV_TRY(read_view_placement(*made, what.declaration));
  BV_TRY(read_view_windows(*made, what.declaration));
  BV_TRY(read_view_types(*made, what.declaration));
  made->revision = static_cast<std::uint32_t>(hash64(stored_shape_of(what.declaration) + what.rules.text));
  BV_ASSIGN(made->functions, pure_functions::load(what.name, what.rules));
  domain_view whole{std::make_shared<const lua_view>(made), {}};
  for (const auto& one : made->queries)
    whole.queries.emplace_back(
        [made, &one](auto table) { return std::make_unique<lua_query>(made, one, std::move(table)); });
  return whole;
}

}  // namespace bv::repl
