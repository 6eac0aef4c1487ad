// The module is the hand-written part, the structs' types, two interfaces that say which belongs to what, and a table of
// those routes that can't be told from names. Of the contracts, the table alone is left after compiling.
#include "tools/cli/sdk/typescript.hpp"

#include <algorithm>

#include "base/schema/json/json_values.hpp"
#include "tools/cli/sdk/typescript_types.hpp"

namespace bv::tools::sdk {
namespace {

/// The first route that needs no id; null if there is none.
const schema::route* route_without_id(const std::vector<schema::route>& routes) {
  const auto found =
      std::ranges::find_if(routes, [](const auto& one) { return one.entity != schema::entity_source::path; });
  return found == routes.end() ? nullptr : &*found;
}

std::string meaning_without_id(const schema::route* route) {
  if (!route) return {};
  return route->entity == schema::entity_source::principal ? "The id defaults to the caller's own."
                                                           : "The id is generated if omitted.";
}

bool has_text(const schema::struct_type& type, std::string_view name) {
  const auto* found = type.find_shown(name);
  return found && found->of == schema::kind::text;
}

class module_writer {
 public:
  /// Before all else: so what the node writes has the plain names.
  void name_answers(const schema::aggregate_contract& of) {
    types_.name_of(of.state(), written::by_node);
    for (const auto& event : of.events()) types_.name_of(*event.payload, written::by_node);
  }
  void name_answers(const schema::query_contract& of) {
    if (!of.answers_file()) types_.name_of(of.answer(), written::by_node);
  }

  void add(const schema::aggregate_contract& of) {
    auto& out = aggregates_;
    const auto* const own = route_without_id(of.state_routes());
    out += doc_comment({of.state().doc(), meaning_without_id(own)}, "  ") + "  " + property(of.name()) + ": {\n";
    out += "    state: " + types_.name_of(of.state(), written::by_node) + ";\n";
    if (own) out += "    withoutId: true;\n";
    if (own) add_route(of.name() + "/", *own);
    out += "    commands: {\n";
    for (const auto& command : of.commands())
      if (!command.internal && command.sender != schema::sender::sagas) add(of, command);
    out += "    };\n    events: {\n";
    for (const auto& event : of.events())
      out += doc_comment({event.doc}, "      ") + "      " + literal(event.type) + ": " +
             types_.name_of(*event.payload, written::by_node) + ";\n";
    out += "    };\n  };\n";
  }

  void add(const schema::query_contract& of) {
    auto& out = queries_;
    out += comment(of.doc(), of.scope(), {}, of.rejections(), "  ") + "  " + property(of.name()) + ": {\n";
    out += "    fields: " + types_.name_of(of.parameters(), written::by_client) + ";\n";
    out += "    answer: " + (of.answers_file() ? "Blob" : types_.name_of(of.answer(), written::by_node)) + ";\n";
    out += "    rejections: " + codes(of.rejections()) + ";\n";
    if (has_text(of.parameters(), "cursor") && has_text(of.answer(), "nextCursor")) out += "    paged: true;\n";
    out += "  };\n";
    add_route("?" + of.name(), of.route(), of.answers_file() ? " file" : "");
  }

  [[nodiscard]] std::string text(const typescript_options& how) const {
    std::string out = "// Generated from the contracts by `client ts`. Do not edit; regenerate when they change.\n\n";
    out += typescript_runtime();
    out += how.bigint ? "\n/** A bigint where a number can't hold it. */\nexport type int64 = number | bigint;\n"
                      : "\n"
                        "/** Rounded beyond 2^53, unless the client is generated with --bigint. */\n"
                        "export type int64 = number;\n";
    out += "/** null if it is not finite. */\nexport type real = int64 | null;\n\n";
    out += types_.declarations();
    out += "export interface Aggregates {\n" + aggregates_ + "}\n\nexport interface Queries {\n" + queries_ + "}\n\n";
    out += "const routes: Routes = {\n" + routes_ + "};\n\n";
    out += "export type Client = ClientFor<Aggregates, Queries>;\n\n";
    out +=
        "/** Creates a client without sending a request. */\nexport const connect = (options: Options = {}): Client => "
        "makeClient(routes, ";
    return out + (how.bigint ? "parseExactly" : "JSON.parse") + ", options);\n";
  }

 private:
  void add(const schema::aggregate_contract& of, const schema::command_type& command) {
    auto& out = aggregates_;
    const auto* const route = route_without_id(command.routes);
    out += comment(command.doc, command.scope, meaning_without_id(route), command.rejections, "      ");
    out += "      " + property(command.name) + ": {\n        fields: ";
    out += types_.name_of(*command.parameters, schema::is_patch(command) ? written::as_patch : written::by_client);
    out += ";\n        makes: {";
    for (const auto& field : command.parameters->fields())
      if (field.generated) out += " " + property(field.name) + ": string;";
    out += out.ends_with(';') ? " };\n" : "};\n";
    out += "        rejections: " + codes(command.rejections) + ";\n";
    if (route) out += "        withoutId: true;\n";
    if (route) add_route(of.name() + "/" + command.name, *route);
    out += "      };\n";
  }

  void add_route(const std::string& name, const schema::route& route, std::string_view behind = {}) {
    routes_ += "  " + literal(name) + ": " + literal(route.method + " " + route.path + std::string(behind)) + ",\n";
  }

  static std::string codes(const std::vector<schema::rejection>& rejections) {
    std::vector<std::string> all;
    for (const auto& one : rejections) all.push_back(one.code);
    return one_of(all);
  }

  static std::string comment(const std::string& doc, const std::string& scope, const std::string& note,
                             const std::vector<schema::rejection>& rejections, std::string_view indent) {
    std::vector<std::string> lines{doc, note, scope.empty() ? "" : "Scope: " + scope};
    for (const auto& [code, why] : rejections) lines.push_back("- `" + code + "`: " + why);
    return doc_comment(lines, indent);
  }

  typescript_types types_;
  std::string aggregates_, queries_, routes_;
};

}  // namespace

std::string typescript_client(std::vector<const schema::aggregate_contract*> aggregates,
                              std::vector<const schema::query_contract*> queries, const typescript_options& how) {
  const auto by_name = [](const auto* one) { return std::string_view(one->name()); };
  std::ranges::stable_sort(aggregates, {}, by_name);
  std::ranges::stable_sort(queries, {}, by_name);
  module_writer made;
  for (const auto* one : aggregates) made.name_answers(*one);
  for (const auto* one : queries) made.name_answers(*one);
  for (const auto* one : aggregates) made.add(*one);
  for (const auto* one : queries) made.add(*one);
  return made.text(how);
}

std::string typescript_client(const schema::contract_set& all, const typescript_options& how) {
  std::vector<const schema::aggregate_contract*> aggregates;
  std::vector<const schema::query_contract*> queries;
  for (const auto& [name, one] : all.aggregates) aggregates.push_back(&one);
  for (const auto& [name, one] : all.queries) queries.push_back(&one);
  return typescript_client(std::move(aggregates), std::move(queries), how);
}

}  // namespace bv::tools::sdk
