#include "tools/server/lua/defined/core/access_notes.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <boost/json/value.hpp>
#include <utility>
#include <vector>

#include "base/schema/contract_builder.hpp"
#include "base/schema/nearest.hpp"
#include "base/schema/vocabulary.hpp"
#include "base/text/split.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/core/declared_values.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

/// Empty if the table has no such key.
result<json::object> optional_table_in(const json::object& table, const std::string& key, const std::string& where) {
  const auto* const value = table.if_contains(key);
  if (value && !value->is_object()) return bad_declaration(where + key, "it must be a table with named keys");
  return value ? value->get_object() : json::object();
}

/// The first of `words` if the table has no such key.
result<std::string> word_in(const json::object& table, const std::string& key,
                            std::initializer_list<std::string_view> words, const std::string& where) {
  auto word = table.contains(key) ? text_in(table, key) : std::string(*words.begin());
  if (std::ranges::find(words, word) != words.end()) return word;
  std::string known;
  for (const auto one : words) known.append(known.empty() ? "\"" : ", \"").append(one).append("\"");
  return bad_declaration(where + "." + key, "it must be one of " + known);
}

bool is_scope_name(const std::string& text) { return re2::RE2::FullMatch(text, "[A-Za-z0-9_.:/-]+"); }

result<std::string> scope_note(const json::object& table, const std::string& where) {
  if (!table.contains("scope")) return std::string();
  const auto scope = text_in(table, "scope");
  if (!is_scope_name(scope) || scope.ends_with(schema::vocabulary::for_anybodys))
    return bad_declaration(where + ".scope",
                           "a scope must be one word such as \"ticket:close\"; the suffix :any belongs in `grants`");
  return " $Bv.scope(" + capnp_text(scope) + ")";
}

/// Such as "text" or "draft | sent"; empty for a list, a struct or an unknown field.
std::string declared_type(const json::object& fields, const std::string& name) {
  for (const auto& [declared, value] : fields) {
    if (camel_case(declared) != name) continue;
    const auto* type = &value;
    while (type && type->is_structured())
      type = type->is_array() ? type->get_array().if_contains(0) : type->get_object().if_contains("1");
    return type && type->is_string() ? std::string(type->get_string()) : "";
  }
  return {};
}

/// With the names in braces in camel case.
result<std::string> path_template(const std::string& written, const json::object& fields, const std::string& where) {
  if (!written.starts_with("/api/") || written.ends_with('/'))
    return bad_declaration(where, "a path must begin with /api/ and must not end with a slash");
  std::string path;
  for (const auto& segment : split(written, '/')) {
    const bool braces = segment.starts_with('{') && segment.ends_with('}');
    const auto name = braces ? camel_case(segment.substr(1, segment.size() - 2)) : "";
    if (const auto type = declared_type(fields, name); braces && name != "id" && (type.empty() || type == "money"))
      return bad_declaration(where, segment + " is neither {id} nor a text, number or enum field of the command");
    if (!braces && !re2::RE2::FullMatch(segment, "[A-Za-z0-9_-]+"))
      return bad_declaration(where, "each path segment must be letters, digits, _ and -, or a name in braces");
    const auto part = "/" + (braces ? "{" + name + "}" : segment);
    if (braces && path.find(part) != path.npos) return bad_declaration(where, "it has " + segment + " twice");
    path += part;
  }
  return path;
}

/// A template that the node fills from a command, with the names in braces in camel case.
result<std::string> text_template(const std::string& written, const json::object& fields, const std::string& where) {
  static const re2::RE2 placeholder(R"(([^{}]*)\{(\w+)\})");
  std::string text;
  re2::StringPiece rest(written);
  for (std::string before, name; re2::RE2::Consume(&rest, placeholder, &before, &name);) {
    if (name != "id" && declared_type(fields, camel_case(name)) != "text")
      return bad_declaration(where, "{" + name + "} is neither {id} nor a text field of the command");
    text.append(before).append("{").append(camel_case(name)).append("}");
  }
  const std::string end(rest.data(), rest.size());
  if (written.empty() || end.find_first_of("{}") != end.npos)
    return bad_declaration(where, "it must be a string with names in braces, as in \"repair-{id}\"");
  return text + end;
}

/// The arguments `success`, `location`, `saga` and `prefix` of a command's `$Bv.route`.
result<std::string> response_arguments(const json::object& table, const json::object& fields,
                                       const std::string& where) {
  std::string arguments;
  if (const auto* const success = table.if_contains("success")) {
    if (*success != 200 && *success != 201 && *success != 202)
      return bad_declaration(where + ".success", "it must be 200, 201 or 202");
    arguments += ", success = " + std::to_string(success->to_number<int>());
  }
  if (table.contains("location")) {
    BV_ASSIGN(const auto location, path_template(text_in(table, "location"), fields, where + ".location"));
    BV_TRY(text_template(location, fields, where + ".location"));
    arguments += ", location = " + capnp_text(location);
  }
  if (table.contains("saga")) {
    if (!table.contains("location"))
      return bad_declaration(where, "`saga` needs a `location`, from which the outcome is read");
    BV_ASSIGN(const auto run, text_template(text_in(table, "saga"), fields, where + ".saga"));
    arguments += ", saga = " + capnp_text(run);
  }
  if (table.contains("prefix")) {
    const auto prefix = text_in(table, "prefix");
    if (text_in(table, "entity") != "generated" || !re2::RE2::FullMatch(prefix, "[A-Za-z0-9_-]{1,16}"))
      return bad_declaration(where + ".prefix",
                             "it needs entity = \"generated\", and must be 1 to 16 letters, digits, _ and -");
    arguments += ", prefix = " + capnp_text(prefix);
  }
  return arguments;
}

/// `fields` are those of the command, or null for the state.
result<std::string> route_note(const json::object& table, const json::object* fields, const std::string& where) {
  if (!table.contains("route")) {
    for (const std::string key : {"entity", "success", "location", "prefix", "saga"})
      if (table.contains(key)) return bad_declaration(where, "`" + key + "` needs a `route`");
    return std::string();
  }
  const auto place = where + ".route";
  std::string method, written;
  if (!re2::RE2::FullMatch(text_in(table, "route"), fields ? "(POST|PUT|PATCH|DELETE) (/.*)" : "(GET) (/.*)", &method,
                           &written))
    return bad_declaration(place, fields
                                      ? "write POST, PUT, PATCH or DELETE and a path, as in \"POST /api/tickets/{id}\""
                                      : "write GET and a path, as in \"GET /api/tickets/{id}\"");
  const json::object no_fields;
  BV_ASSIGN(const auto path, path_template(written, fields ? *fields : no_fields, place));
  for (const auto* const reserved : {"/api/actors/", "/api/bv/", "/api/{"})
    if ((path + "/").starts_with(reserved))
      return bad_declaration(place, "after /api/, a path needs a name of its own other than `actors` and `bv`");
  BV_ASSIGN(const auto entity, fields ? word_in(table, "entity", {"path", "principal", "generated"}, where)
                                      : word_in(table, "entity", {"path", "principal"}, where));
  if ((entity == "path") != (path.find("{id}") != path.npos))
    return bad_declaration(place, entity == "path" ? "it has no {id}: add it, or set `entity` to the source of the ID"
                                                   : "it has an {id}, but `entity` is \"" + entity + "\"");
  BV_ASSIGN(const auto response, response_arguments(table, fields ? *fields : no_fields, where));
  return " $Bv.route(method = \"" + method + "\", path = " + capnp_text(path) +
         (entity == "path" ? "" : ", entity = " + entity) + response + ")";
}

result<std::string> command_access_notes(const json::object& table, const json::object& fields,
                                         const std::string& where) {
  BV_TRY(only_known(table, {"route", "entity", "prefix", "success", "location", "saga", "scope", "sender"},
                    "a command's access", where));
  for (const auto* const mark : {"internal", "timer"})
    if (const auto* const value = fields.if_contains(mark); value && *value == json::value(true))
      return bad_declaration(where, "clients cannot send a command with `" + std::string(mark) + " = true`");
  BV_ASSIGN(const auto route, route_note(table, &fields, where));
  BV_ASSIGN(const auto scope, scope_note(table, where));
  BV_ASSIGN(const auto sender, word_in(table, "sender", {"anybody", "operator", "saga"}, where));
  return route + scope + (sender == "anybody" ? "" : " $Bv.sender(" + sender + ")");
}

result<std::map<std::string, std::string>> notes_by_command(const json::object& access, const json::object& commands) {
  std::map<std::string, std::string> notes;
  BV_ASSIGN(const auto listed, optional_table_in(access, "commands", "access."));
  std::vector<std::string_view> names;
  for (const auto& command : commands) names.emplace_back(command.key());
  for (const auto& entry : listed) {
    const std::string name(entry.key()), where = "access.commands." + name;
    const auto declared = std::ranges::find(names, camel_case(name), [](auto one) { return camel_case(one); });
    if (declared == names.end()) {
      const std::string near(schema::nearest_name(name, names));
      return bad_declaration(where,
                             "`commands` has no such command" + (near.empty() ? "" : "; did you mean `" + near + "`?"));
    }
    const auto* const fields = commands.at(*declared).if_object();
    if (!fields) continue;  // contract_writer reports it
    BV_ASSIGN(const auto table, optional_table_in(listed, name, "access.commands."));
    if (notes.contains(camel_case(name))) return bad_declaration(where, "the command is listed twice");
    BV_ASSIGN(notes[camel_case(name)], command_access_notes(table, *fields, where));
  }
  return notes;
}

result<std::string> grant_notes(const json::object& access) {
  std::string notes;
  BV_ASSIGN(const auto grants, optional_table_in(access, "grants", "access."));
  for (const auto& [role, scopes] : grants) {
    const auto is_scope = [](const json::value& one) {
      return one.is_string() && is_scope_name(std::string(one.get_string()));
    };
    if (!is_name(role) || !scopes.is_array() || !std::ranges::all_of(scopes.get_array(), is_scope))
      return bad_declaration("access.grants." + std::string(role),
                             R"(write a role and its scopes, as in staff = {"ticket:read:any", "ticket:write:any"})");
    std::string list;
    for (const auto& scope : scopes.get_array()) list += (list.empty() ? "" : ", ") + capnp_text(scope.get_string());
    notes += " $Bv.grants(role = " + capnp_text(role) + ", scopes = [" + list + "])";
  }
  return notes;
}

result<void> check_references_in(const schema::struct_type& type, const contracts_by_name& all,
                                 const std::string& where) {
  for (const auto& field : type.fields()) {
    const auto place = where + "." + schema::snake_case(field.name);
    if (field.structure) BV_TRY(check_references_in(*field.structure, all, place));
    if (field.refers.empty()) continue;
    const auto target = find_contract(all, field.refers);
    if (!target) return bad_declaration(place, target.error().message);
    if (!field.owner_of.empty() && !(*target)->owned())
      return bad_declaration(place, "`owner_of` names " + field.owner_of + ", which has no owner");
  }
  return {};
}

/// Each as its method and path, without the names in braces.
std::vector<std::string> route_patterns(const schema::aggregate_contract& aggregate) {
  auto routes = aggregate.state_routes();
  for (const auto& command : aggregate.commands())
    routes.insert(routes.end(), command.routes.begin(), command.routes.end());
  std::vector<std::string> patterns;
  for (const auto& route : routes) {
    auto& pattern = patterns.emplace_back(route.method + " ");
    for (const auto& segment : route.segments) pattern += "/" + (segment.is_parameter ? "{…}" : segment.text);
  }
  return patterns;
}

}  // namespace

result<access_notes> read_access(const json::object& declaration, const json::object& commands) {
  BV_ASSIGN(const auto access, optional_table_in(declaration, "access", ""));
  BV_TRY(only_known(access, {"state", "events", "commands", "grants"}, "`access`", "access"));
  BV_ASSIGN(const auto state, optional_table_in(access, "state", "access."));
  BV_TRY(only_known(state, {"route", "entity", "scope"}, "the state's access", "access.state"));
  BV_ASSIGN(const auto events, optional_table_in(access, "events", "access."));
  BV_TRY(only_known(events, {"scope"}, "the events' access", "access.events"));
  BV_ASSIGN(const auto route, route_note(state, nullptr, "access.state"));
  BV_ASSIGN(const auto scope, scope_note(state, "access.state"));
  BV_ASSIGN(const auto grants, grant_notes(access));
  access_notes notes{route + scope + grants, {}, {}};
  BV_ASSIGN(notes.events, scope_note(events, "access.events"));
  BV_ASSIGN(notes.commands, notes_by_command(access, commands));
  return notes;
}

result<std::string> query_access_notes(const json::object& query, const std::string& where) {
  BV_ASSIGN(const auto scope, scope_note(query, where));
  BV_ASSIGN(const bool everybodys, flag_in(query, "everybodys", where + "."));
  return scope + (everybodys ? " $Bv.everybodys" : "");
}

result<void> check_access_targets(const schema::aggregate_contract& aggregate, const contracts_by_name& all) {
  BV_TRY(check_references_in(aggregate.state(), all, "state"));
  BV_TRY(check_references_in(aggregate.command_root(), all, "commands"));
  BV_TRY(check_references_in(aggregate.event_root(), all, "events"));
  const auto own = route_patterns(aggregate);
  for (const auto& [name, other] : all) {
    const auto taken = route_patterns(*other);
    for (const auto& pattern : own)
      if (std::ranges::count(taken, pattern) > (name == aggregate.name() ? 1 : 0))
        return bad_declaration("access",
                               std::string("the route ").append(pattern).append(" is already used by ").append(name));
  }
  return {};
}

}  // namespace bv::repl
