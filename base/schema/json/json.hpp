#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "base/time.hpp"

namespace bv::schema {

struct json_node;

// JSON ⇄ Cap'n Proto messages for any struct of a contract, by its reflection data.
//
// JSON names are the schema's. 64-bit integers are numbers, instants RFC 3339 strings, enums their names, Data
// base64, a union an object with the one member's name. Absent optionals, instants that are 0, and internal fields
// are left out. What a request leaves out has the schema's default.
//
// null in a field that may be left out is the same as leaving it out. Two kinds of fields refuse it, by name:
//   - where leaving out acts: `$ifAbsent("all that is left")`. A client that has lost an amount sends null.
//   - of a command with a PATCH route, which changes only what is given. There null takes the value away (RFC 7396):
//     a text or list becomes empty, and what can't be empty is refused.
//
// Errors are of kind invalid; the context is the path (`lines[3].sku`) or, if the text is no JSON, the place in it:
//   malformed_json, too_deep, not_utf8           the text itself
//   wrong_type, unknown_value                    the message names what was expected
//   unknown_field, duplicate_field, duplicate_key, missing_field, generated_field, conflicting_field
//   number_out_of_range, not_an_integer, bad_timestamp, bad_base64, bad_boolean
//   below_min, above_max, too_short, too_long, pattern_mismatch     a limit of the contract
// and of kind too_large: message_too_large.

/// The largest message that JSON is turned into; JSON itself is bounded by whoever reads it.
inline constexpr std::size_t message_size_bytes_max = std::size_t{8} << 20;

/// A message under construction: a body in JSON, with fields that come from elsewhere (segments of the path, the
/// query string). finish() puts them together and checks the limits. The bytes are those of the generated encode()
/// for the same value, however the JSON was ordered.
class message_draft {
 public:
  /// For a struct: the parameters of a query.
  explicit message_draft(const struct_type& type);
  /// For a member of the Command union.
  message_draft(const aggregate_contract& contract, const command_type& command);

  /// Takes the JSON object of the body; at most once. An empty or blank text is an object without fields.
  /// `body` must live until finish().
  void set_body(std::string_view body) { body_ = body; }
  /// The same, of a text that was parsed already. The tape must live until finish().
  void set_body(const json_node& body) { parsed_body_ = &body; }

  // The texts below must live until finish(), too.

  /// A field that the path or the query string gives, as text: numbers in decimal, `true` or `false`, an enum's
  /// name, an RFC 3339 time. Each element of a list is set on its own. finish() reports what is wrong with it.
  void set_from_text(std::string_view field, std::string_view text) {
    given_.push_back({field, text, origin::request});
  }

  /// The same, of a parameter of the query string. Whoever shares a link adds some of his own (`utm_source`), so a name
  /// that is no field's is passed over, unless it looks like a misspelt one.
  void set_from_query(std::string_view name, std::string_view text) { given_.push_back({name, text, origin::query}); }

  /// Fills a $generated field, unless the client gives it.
  void set_generated(std::string_view field, std::string_view text) { given_.push_back({field, text, origin::server}); }

  /// For a body that holds a message's own values, as Lua handlers pass them on. Limits then do not apply to a personal
  /// text, which is encrypted, nor to the 0 that stands for an omitted integer without a `presence_slot`.
  void accept_stored_values() { accepts_stored_values_ = true; }

  /// A field that both the body and the path give must have the same value in both: else `conflicting_field`.
  [[nodiscard]] result<bytes> finish() const;

  enum class origin : std::uint8_t { request, query, server };
  struct given_field {
    std::string_view name, text;
    origin from;
  };

 private:
  const struct_type* root_;
  const struct_type* type_;
  const field* member_ = nullptr;
  bool null_empties_ = false;
  bool accepts_stored_values_ = false;
  std::string_view body_;
  const json_node* parsed_body_ = nullptr;
  std::vector<given_field> given_;
};

/// A JSON object as a message.
result<bytes> to_message(const struct_type& type, std::string_view json);
/// The same with message_draft::accept_stored_values().
result<bytes> to_stored_message(const struct_type& type, std::string_view json);

/// How moments are written.
enum class instants : std::uint8_t {
  exact,        ///< to the nanosecond, so that reading gives the same moment again
  milliseconds  ///< always three decimals, the rest cut off: what people and their programs expect
};
std::string instant_text(timestamp moment, instants how);

/// A message as a JSON object. Errors: `malformed_message`.
result<std::string> to_json(const struct_type& type, bytes_view message, instants how = instants::exact);
result<void> append_json(std::string& out, const struct_type& type, bytes_view message, instants how = instants::exact);

/// A message whose root is a union: the JSON of its member, without the member's name. Errors also: `unknown_member`
/// if the message holds another member than `ordinal`.
result<void> append_member_json(std::string& out, const struct_type& root, std::uint16_t ordinal, bytes_view message,
                                instants how = instants::exact);

/// The text as a JSON string, quotes included. Bytes that are not UTF-8 become U+FFFD.
void append_json_string(std::string& out, std::string_view text);

}  // namespace bv::schema
