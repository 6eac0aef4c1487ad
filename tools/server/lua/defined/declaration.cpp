#include "tools/server/lua/defined/declaration.hpp"

#include <algorithm>
#include <boost/json/value.hpp>

#include "tools/server/lua/defined/core/access_notes.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {
namespace {

std::string path_of(const std::string& name) { return "protocols/schema/dev/" + name + ".capnp"; }

/// What `upcast` declares, as contract_writer::choice() takes it.
result<std::map<std::string, std::string>> successors_in(const boost::json::object& declaration,
                                                         const boost::json::object& events) {
  std::map<std::string, std::string> successors;
  if (!declaration.contains("upcast")) return successors;
  BV_ASSIGN(const auto upcasters, table_in(declaration, "upcast", "an aggregate"));
  for (const auto& [event, value] : upcasters) {
    const auto where = "upcast." + std::string(event);
    const auto* upcaster = value.if_object();
    if (upcaster) BV_TRY(only_known(*upcaster, {"to", "convert"}, "an upcaster", where));
    const auto successor = upcaster ? text_in(*upcaster, "to") : "";
    if (successor.empty() || text_in(*upcaster, "convert") != declared_function)
      return bad_declaration(where, "write OLD = {to = \"NEW\", convert = function(event) return {FIELD = …} end}");
    for (const auto& name : {std::string(event), successor})
      if (std::ranges::none_of(events,
                               [&](const auto& declared) { return camel_case(declared.key()) == camel_case(name); }))
        return bad_declaration(where, "`events` has no `" + name + "`; it must declare both the old and the new event");
    successors.emplace(camel_case(event), camel_case(successor));
  }
  return successors;
}

}  // namespace

result<std::string> contract_text(const std::string& name, const boost::json::object& declaration,
                                  const schema::aggregate_contract* before, numbering how) {
  constexpr std::size_t name_size_max = 128;  // a part of an entity's key
  constexpr std::string_view what = "an aggregate";
  if (!is_name(name) || name.size() > name_size_max)
    return bad_declaration("name",
                           "a type name must consist of letters, digits and _, and begin with a lowercase letter");
  BV_TRY(only_known(declaration,
                    {"doc", "domain", "state", "commands", "events", "decide", "evolve", "wake_up", "upcast", "access"},
                    what));
  BV_ASSIGN(const auto state, table_in(declaration, "state", what));
  BV_ASSIGN(const auto commands, table_in(declaration, "commands", what));
  BV_ASSIGN(const auto events, table_in(declaration, "events", what));
  BV_ASSIGN(const auto successors, successors_in(declaration, events));
  BV_ASSIGN(const auto access, read_access(declaration, commands));
  const auto doc = text_in(declaration, "doc");
  contract_writer writer(how, &events);
  BV_TRY(writer.structure("State", state, before ? &before->state() : nullptr, true, "state",
                          {(doc.empty() ? "" : " $Bv.doc(" + capnp_text(doc) + ")") + access.state, {}}));
  BV_TRY(writer.choice("Command", commands, before ? &before->command_root() : nullptr, false, "commands",
                       {{}, access.commands, {}}));
  BV_TRY(writer.choice("Event", events, before ? &before->event_root() : nullptr, true, "events",
                       {access.events, {}, successors}));

  auto heading = doc.empty() ? "The aggregate " + name + ", defined in Lua." : doc;
  std::ranges::replace(heading, '\n', ' ');
  auto text =
      "# " + heading + "\n" +
      writer.file(path_of(name), "$Cxx.namespace(\"bv::dev::" + name + "::wire\");\n$Bv.aggregate(name = \"" + name +
                                     "\", domain = " + capnp_text(text_in(declaration, "domain", "dev")) + ");\n\n");
  if (before && how == numbering::by_text && contract_text(name, declaration, nullptr, how) != text)
    return failure(error_kind::conflict, "schema_incompatible",
                   "the `since` of a command or an event has changed: restore its original value", name);
  return text;
}

result<schema::contract_set> read_contract(const std::string& name, const std::string& text) {
  return read_contract_file(path_of(name), text);
}

}  // namespace bv::repl
