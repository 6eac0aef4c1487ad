// What the contracts say of their types, for help().
#include <algorithm>

#include "base/schema/contract_builder.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

std::string kind_name(const schema::field& of, schema::kind kind) {
  if (kind == schema::kind::enumeration) {
    std::string values;
    for (const auto& one : of.enumeration->values) values.append(values.empty() ? "" : " | ").append(one);
    return values;
  }
  if (kind == schema::kind::structure) return of.structure->name();
  if (kind == schema::kind::list) return "list of " + kind_name(of, of.element);
  if (of.instant) return "instant";
  if (kind == schema::kind::boolean) return "true or false";
  if (kind == schema::kind::text) return "text";
  if (kind == schema::kind::data) return "base64";
  return is_real(kind) ? "number" : "whole number";
}

/// "1 to 10", "at least 1 long"
std::string limits_of(const schema::field& of) {
  const auto range = [](const auto& least, const auto& most) -> std::string {
    if (least && most) return std::to_string(*least) + " to " + std::to_string(*most);
    if (least) return "at least " + std::to_string(*least);
    return most ? "at most " + std::to_string(*most) : "";
  };
  auto text = range(of.bounds.min, of.bounds.max);
  if (const auto length = range(of.bounds.min_length, of.bounds.max_length); !length.empty())
    text = length + (of.of == schema::kind::list ? " of them" : of.of == schema::kind::text ? " characters" : " bytes");
  return text;
}

void append_fields(std::string& to, const schema::struct_type& of) {
  for (const auto& field : of.fields()) {
    if (field.internal || field.drawn) continue;
    to.append("\n    ").append(schema::snake_case(field.name)).append(": ").append(kind_name(field, field.of));
    if (const auto limits = limits_of(field); !limits.empty()) to.append(", ").append(limits);
    if (field.required) to += ", required";
    to.append(field.doc.empty() ? "." : ". ").append(field.doc);
    if (field.generated) to += " Generated if omitted.";
    if (!field.example.empty()) to.append(" Example: ").append(field.example);
  }
}

void append_rejections(std::string& to, const std::vector<schema::rejection>& all) {
  if (!all.empty()) to += "\n\n  rejections";
  for (const auto& [code, why] : all) to.append("\n    ").append(code).append(": ").append(why);
}

std::string call_of(const schema::aggregate_contract& of, const schema::command_type& command) {
  std::string fields;
  for (const auto& field : command.parameters->fields())
    if (!field.generated) fields.append(fields.empty() ? "" : ", ").append(schema::snake_case(field.name));
  return of.name() + "(\"ID\"):" + schema::snake_case(command.name) + (fields.empty() ? "()" : "{" + fields + "}");
}

std::string help_of(const schema::aggregate_contract& of) {
  std::string text = of.name() + ": " +
                     (of.state().doc().empty() ? "an aggregate of " + of.domain() : of.state().doc()) + "\n\n  " +
                     of.name() + "(\"ID\").state";
  append_fields(text, of.state());
  text += "\n";
  for (const auto& command : of.commands())
    if (!command.internal) text.append("\n  ").append(call_of(of, command)).append("\n    ").append(command.doc);
  text.append("\n\n  ").append(of.name()).append("(\"ID\"):history(), .version, .exists; help(\"").append(of.name());
  return text.append(".COMMAND\") shows the fields of a command");
}

/// help_type(name, command): nil if there is no such type.
int help_type(lua_State* in) {
  const auto* of = environment::of(in).find_aggregate(text_argument(in, 1));
  if (!of) return 0;
  if (lua_isnoneornil(in, 2)) {
    push_text(in, help_of(*of));
    return 1;
  }
  const auto* command = of->find_command(camel_case(text_argument(in, 2)));
  if (!command || command->internal) return 0;
  auto text = call_of(*of, *command) + "\n    " + command->doc + "\n";
  append_fields(text, *command->parameters);
  append_rejections(text, command->rejections);
  push_text(in, text);
  return 1;
}

/// help_query(name)
int help_query(lua_State* in) {
  const auto& all = environment::of(in).node.queries();
  const auto found =
      std::ranges::find(all, text_argument(in, 1), [](const auto* one) { return std::string_view(one->name()); });
  if (found == all.end()) return 0;
  auto text = schema::snake_case((*found)->name()) + "{…}: " + (*found)->doc() + "\n";
  append_fields(text, (*found)->parameters());
  text += "\n\n  returns";
  append_fields(text, (*found)->answer());
  append_rejections(text, (*found)->rejections());
  push_text(in, text);
  return 1;
}

}  // namespace

void open_help(lua_State* in) { set_functions(in, {{"help_type", help_type}, {"help_query", help_query}}); }

}  // namespace bv::repl
