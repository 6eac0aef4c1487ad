#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/types.hpp"

namespace bv::tools::sdk {

/// Who writes a struct decides which of its fields may be missing (base/schema/json/json.hpp).
enum class written { by_node, by_client, as_patch };

/// TypeScript's types for the JSON of structs: a namespace for each .capnp file, which has no part at run time. So no
/// name of a contract can hide a type or a value of the language or of the client.
class typescript_types {
 public:
  /// `Cart.State`; declares it, and what it is made of. The first way in which a struct is asked for has its name, a
  /// later one has `_Input` or `_Patch` behind it.
  std::string name_of(const schema::struct_type& type, written how);
  /// Of all that was asked for.
  [[nodiscard]] std::string declarations() const;

 private:
  std::string namespace_of(const std::string& home);
  std::string type_of(const schema::field& of, schema::kind kind, written how);
  std::string member(const schema::field& of, written how);
  std::string union_members(const schema::struct_type& type, written how);

  std::map<std::string, std::string> namespaces_;                                        // by file
  std::map<std::pair<std::string, std::string>, std::map<written, std::string>> names_;  // by file and struct
  std::map<std::string, std::map<std::string, std::string>> declared_;                   // by namespace and name
};

/// A doc comment of those lines that are not empty, and a line end; nothing if all are. Whatever they say stays in it.
std::string doc_comment(const std::vector<std::string>& lines, std::string_view indent);

/// The text as a literal.
std::string literal(std::string_view text);

/// `"a" | "b"`; `never` for none.
std::string one_of(const std::vector<std::string>& texts);

/// A name before a colon: in quotes if it needs them.
std::string property(std::string_view name);

}  // namespace bv::tools::sdk
