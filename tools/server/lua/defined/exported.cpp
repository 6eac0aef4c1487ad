#include "tools/server/lua/defined/exported.hpp"

#include <algorithm>
#include <sstream>

#include "base/schema/contract_builder.hpp"
#include "tools/server/lua/defined/lua_aggregate.hpp"

namespace bv::repl {
namespace {

/// As the contract compiler knows them: what has such a name gets a _ behind it.
bool is_reserved(const std::string& name) {
  constexpr std::string_view words =
      " and auto bool break case catch char class const continue default delete do double else enum explicit export "
      "extern false float for friend goto if inline int long namespace new not operator or private protected public "
      "register return short signed sizeof static struct switch template this throw true try typedef union unsigned "
      "using virtual void while xor contract ";
  return words.find(" " + name + " ") != words.npos;
}

std::string cpp_name(std::string_view camel) {
  const auto name = schema::snake_case(camel);
  return is_reserved(name) ? name + "_" : name;
}

void replace_first(std::string& text, const std::string& old, const std::string& fresh) {
  if (const auto at = text.find(old); at != text.npos) text.replace(at, old.size(), fresh);
}

/// A field's line without what means nothing for its type: Lua passes over that, the contract compiler refuses it.
std::string without_idle_notes(std::string line, const std::string& contract) {
  constexpr std::string_view absent_member = " :Void; value @";
  const auto absent = line.find(absent_member);
  const bool is_nullable = absent != line.npos;
  const auto colon = line.find(" :", is_nullable ? absent + absent_member.size() : 0);
  if (!line.starts_with("  ") || colon == line.npos) return line;
  const auto type = line.substr(colon + 2, line.find_first_of(" ;", colon + 2) - colon - 2);
  const bool is_scalar =
      type == "Int64" || type == "Float64" || type == "Bool" || contract.find("enum " + type + " {") != contract.npos;
  if (is_scalar && !is_nullable) replace_first(line, " $Bv.optional", "");
  for (const char* const limit : {" $Bv.min(", " $Bv.max("})
    if (const auto at = line.find(limit); at != line.npos && type != "Int64")
      line.erase(at, line.find(')', at) + 1 - at);
  return line;
}

std::string exported_contract(const definitions::definition& what, const std::string& space) {
  std::string text;
  std::istringstream lines(what.contract_text);
  for (std::string line; std::getline(lines, line);) text += without_idle_notes(line, what.contract_text) + "\n";
  replace_first(text, "namespace(\"bv::dev::" + what.contract->name() + "::wire", "namespace(\"" + space + "::wire");
  return text;
}

std::string as_comment(const std::string& text) {
  std::string made;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    line.erase(line.find_last_not_of(" \t\r") + 1);
    // A backslash at the end would go on in the next line.
    made += (line.empty() ? "//" : "// ") + line + (line.ends_with('\\') ? " --\n" : "\n");
  }
  return made;
}

/// Names that nothing uses yet stand in comments, so it compiles as it is. `runtime`: the namespace of its context.
std::string functions_of(const schema::aggregate_contract& contract, const std::string& runtime) {
  const auto own_name = [&](const std::string& wished) {
    return contract.command_root().find(wished) || contract.event_root().find(wished) ? wished + "_" : wished;
  };
  const auto decision = own_name("decision");
  std::ostringstream text;
  text << "namespace {\n\nusing " << decision << " = bv::result<std::vector<event>>;\n\n"
       << decision << " not_written(const char* what) {\n"
       << "  return bv::failure(bv::error_kind::internal, \"not_written\", \"this rule is still to be written\", "
          "what);\n}\n\n}  // namespace\n\n";
  bool wakes = false;
  for (const auto& command : contract.commands()) {
    wakes = wakes || is_timers(contract, command.ordinal);
    text << decision << " decide(const state& /*current*/, const " << cpp_name(command.parameters->name())
         << "& /*cmd*/, const " << runtime << "::context& /*ctx*/) {\n"
         << "  return not_written(\"" << command.name << "\");\n}\n\n";
  }
  for (const auto& event : contract.events()) {
    const auto parameter = "const " + cpp_name(event.payload->name()) + "& /*evt*/";
    if (event.replaced_by)
      text << cpp_name(contract.events()[*event.replaced_by].payload->name()) << " upcast(" << parameter
           << ") { return {}; }\n";
    else
      text << "void evolve(state& /*current*/, " << parameter << ") {}\n";
  }
  text << "\n";
  if (wakes)
    text << "std::optional<" << runtime
         << "::wake_up_at<command>> wake_up(const state& /*current*/) { return std::nullopt; }\n\n";
  return text.str();
}

}  // namespace

result<exported_aggregate> export_aggregate(const definitions::definition& what, const std::string& project) {
  const auto& name = what.contract->name();
  for (const auto& word : {name, what.contract->domain()})
    if (word.empty() || word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != word.npos)
      return failure(error_kind::invalid, "not_exportable",
                     "the name and domain of a compiled aggregate must consist of lowercase letters, digits and _",
                     word);
  if (is_reserved(name))
    return failure(error_kind::invalid, "not_exportable", "its name is a reserved word in C++", name);
  const bool inside = project.empty();
  const auto space = (inside ? "bv::dev" : project) + "::" + name;
  std::string source =
      "// " + name + ": port the bodies of these functions from the Lua at the end of this file.\n" +
      "// Until then all commands are rejected, states are empty and no timer fires, so do not run it on real data.\n";
  if (inside)
    source += "// This is actors/shop/commerce/rules/" + name + ".cpp, its contract actors/shop/commerce/contracts/" +
              name + ".capnp. What else it needs: a test,\n// actors/shop/commerce/tests/" + name + "_test.cpp, and '" +
              name +
              "' in the list of actors/shop/commerce/meson.build (docs/internals/adding-an-aggregate.md).\n\n"
              "#include \"actors/shop/commerce/contracts/" +
              name +
              ".hpp\"\n\n#include \"actors/commerce_aggregates.hpp\"\n"
              "#include \"runtime/common/rejection.hpp\"\n";
  else
    source += "\n#include \"contracts/" + name + ".hpp\"\n\n#include <bitvelocity/aggregate.hpp>\n";
  source += "\nnamespace " + space + " {\n" + functions_of(*what.contract, inside ? "runtime" : "bv") +
            "}  // namespace " + space + "\n\n";
  if (inside)
    source += "std::unique_ptr<bv::runtime::aggregate_type> bv::commerce::make_" + name +
              "() {\n  return std::make_unique<runtime::typed_aggregate<dev::" + name + "::contract>>();\n}\n\n";
  else
    source += "namespace " + project + " {\nbv::aggregate " + name + "_rules() { return bv::make_aggregate<" + name +
              "::contract>(); }\n}  // namespace " + project + "\n\n";
  return exported_aggregate{exported_contract(what, space), source + as_comment(what.rules.text)};
}

}  // namespace bv::repl
