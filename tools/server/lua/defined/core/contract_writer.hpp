#pragma once

#include <boost/json/object.hpp>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "base/schema/contract_files.hpp"

namespace bv::repl {

/// Where the numbers of fields come from, which nobody writes in Lua.
enum class numbering : std::uint8_t {
  by_history,  ///< those of the version before stay, and new fields come behind them: for one node that has seen all
  by_text      ///< by `since`, then by name, so that all nodes agree; refused if the version before had others
};

/// Writes the structs that tables of fields stand for; those that others need come first.
/// Errors: `bad_declaration`, `schema_incompatible`; `where`, the place in the declaration, is their context.
class contract_writer {
 public:
  /// What a field is, as the schema says it: its type and its annotations.
  struct kind_text {
    std::string type, notes;
    bool is_scalar = false;     ///< a number, a boolean, an instant or an enum
    bool has_presence = false;  ///< a scalar that can be absent
  };
  /// What a struct has besides the declared fields: annotations, and fields by name and type.
  struct additions {
    std::string notes;
    std::vector<std::pair<std::string, std::string>> fields;
  };

  /// The annotations of a union. The keys are names of members, in camel case.
  struct choice_notes {
    std::string of_union;
    std::map<std::string, std::string> of_members;
    std::map<std::string, std::string> successors;  ///< for each event that has an upcaster, the one that replaces it
  };

  /// `events`: the declared events, if the structs are an aggregate's. They must outlive the writer.
  explicit contract_writer(numbering how = numbering::by_history, const boost::json::object* events = nullptr)
      : how_(how), events_(events) {}

  /// `before`: its earlier version, or null. `stored`: it may be written before all its fields have values.
  result<void> structure(const std::string& name, const boost::json::object& declared,
                         const schema::struct_type* before, bool stored, const std::string& where,
                         const additions& besides = {});
  /// The Command or Event union, and a struct for each member.
  result<void> choice(const std::string& name, const boost::json::object& members, const schema::struct_type* before,
                      bool stored, const std::string& where, const choice_notes& notes);

  /// All of them as the text of a .capnp file; `notes` are the file's own annotations.
  [[nodiscard]] std::string file(const std::string& path, const std::string& notes = {}) const;

 private:
  result<void> take(const std::string& name, const std::string& where);
  result<kind_text> enumeration(const std::string& name, std::string_view values, const schema::field* before,
                                const std::string& where);
  result<kind_text> kind(const std::string& name, const boost::json::value& what, const schema::field* before,
                         bool stored, const std::string& where);

  const numbering how_;
  const boost::json::object* const events_;
  std::string done_;
  std::map<std::string, std::string> taken_;  ///< names of types, and what has them
};

/// Reads such a text. Errors: `schema_invalid`; `bad_declaration` for an invalid example.
result<schema::contract_set> read_contract_file(const std::string& path, const std::string& text);

// For reading declarations. `what`: "an aggregate"; `where`: the place of `of` in the declaration.

tl::unexpected<error> bad_declaration(std::string where, std::string why);
/// Names a key that is none of `known`, and what may be meant.
result<void> only_known(const boost::json::object& of, std::initializer_list<std::string_view> known,
                        std::string_view what, const std::string& where = {});
result<boost::json::object> table_in(const boost::json::object& of, std::string_view name, std::string_view what,
                                     const std::string& where = {});
std::string text_in(const boost::json::object& of, std::string_view name, std::string otherwise = {});

/// Letters, digits and _, the first a small letter.
bool is_name(std::string_view text);
/// free_seats gives FreeSeats.
std::string type_name(std::string_view field);
/// In quotes.
std::string capnp_text(std::string_view text);

}  // namespace bv::repl
