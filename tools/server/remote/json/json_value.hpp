#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/types.hpp"

namespace bv::remote {

/// The first mistake in a document, as in "step.calls[0].id: must be a string".
using json_fault = std::optional<std::string>;

/// A value in a manifest or in a handler's response, which may be absent. An accessor that finds a mistake records it
/// and returns an empty value, so a reader checks the json_fault once, at its end. The node and the fault must outlive it.
class json_value {
 public:
  /// Paths in the fault start with `root_name`.
  json_value(const schema::json_node& root, json_fault& fault, std::string root_name = {});

  /// False if it is absent or null.
  explicit operator bool() const { return node_ != nullptr; }
  [[nodiscard]] const schema::json_node* node() const { return node_; }
  [[nodiscard]] bool is(schema::json_node::type type) const { return node_ != nullptr && node_->of == type; }

  json_value operator[](std::string_view name) const;
  /// Requires an object without other members.
  void allow_only(std::initializer_list<std::string_view> names) const;
  /// Both are empty if the value is absent.
  [[nodiscard]] std::vector<json_value> elements() const;
  [[nodiscard]] std::vector<std::pair<std::string, json_value>> members() const;

  [[nodiscard]] std::string text() const;
  [[nodiscard]] std::string text_or(std::string otherwise) const { return node_ ? text() : std::move(otherwise); }
  [[nodiscard]] std::vector<std::string> texts() const;
  [[nodiscard]] std::int64_t integer(std::int64_t min, std::int64_t max) const;
  [[nodiscard]] bool flag() const;
  /// The value as JSON text; "null" if it is absent.
  [[nodiscard]] std::string json() const;

  void reject(std::string_view problem) const;
  /// Records the error of `outcome`, and then returns a default value.
  template <class Value>
  Value take(result<Value> outcome) const {
    if (outcome) return *std::move(outcome);
    reject(outcome.error().context.empty() ? outcome.error().message
                                           : outcome.error().context + ": " + outcome.error().message);
    return {};
  }

 private:
  [[nodiscard]] json_value descendant(const schema::json_node& place) const;
  /// Found only for a mistake, because most responses have none.
  [[nodiscard]] std::string path() const;

  const schema::json_node* node_;
  const schema::json_node* root_;
  const schema::json_node* place_;  ///< the value, or its nearest ancestor that exists
  std::string absent_path_;         ///< from `place_` to the value
  std::string root_name_;
  json_fault* fault_;
};

/// Appends a value as JSON. With a `type`, objects keep only the members that the type has.
void append_node(std::string& out, const schema::json_node& node, const schema::struct_type* type = nullptr);

/// A JSON object as a message; null counts as an empty object. Errors: those of schema::to_message(), and
/// `not_an_integer` for an integer that may have been rounded.
result<bytes> message_from(const schema::struct_type& type, const schema::json_node* object);

/// The name of a saga or a read model: lowercase letters, digits and the characters in `punctuation`.
std::string definition_name(const json_value& name, std::string_view punctuation);

/// "; did you mean 'bike'?" if one of `known` is close to `name`, and otherwise nothing.
std::string suggestion(std::string_view name, std::span<const std::string_view> known);

}  // namespace bv::remote
