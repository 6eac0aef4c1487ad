// JSON for HTTP bodies, saga inputs and outputs, and aggregates in other languages.
//
//     const bv::json_text body = unlock_request{"b1"};  // any struct of a contract
//     const auto reply = response.json().as<unlock_reply>();
//
// Fields have the contract's names, in camel case. json.hpp adds values that need no contract.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "base/result.hpp"
#include "base/schema/json/reflected.hpp"

namespace bv {

namespace detail {

template <class Value>
void throw_if_failed(const result<Value>& outcome) {
  if (!outcome) throw std::runtime_error(describe(outcome.error()));
}

template <class Value>
Value value_or_throw(result<Value> outcome) {
  throw_if_failed(outcome);
  return *std::move(outcome);
}

std::string message_to_json(const schema::struct_type& type, std::string_view message);
/// Skips the members that `type` does not have.
result<std::string> json_to_message(const schema::struct_type& type, std::string_view json);

}  // namespace detail

/// Specialize it to use another JSON library, with `static std::string write(const Value&)` and
/// `static bv::result<Value> read(std::string_view)`.
template <class Value>
struct json_codec {};

template <class Value>
concept json_convertible = requires(const Value& value) {
  json_codec<Value>::write(value);
};

/// One JSON value as text, or no value.
class json_text {
 public:
  json_text() = default;
  /// Throws `std::runtime_error` if the text is neither JSON nor empty.
  explicit json_text(std::string text);
  template <json_convertible Value>
  json_text(const Value& value) : text_(json_codec<Value>::write(value)) {}  // NOLINT: converts where JSON is expected

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] bool empty() const { return text_.empty(); }

  /// For a struct of a contract, unknown members are skipped, missing ones have their defaults, and limits are checked.
  template <json_convertible Value>
  [[nodiscard]] result<Value> try_as() const {
    return json_codec<Value>::read(text_);
  }
  /// The same, but throws `std::runtime_error`. That parks a saga.
  template <json_convertible Value>
  [[nodiscard]] Value as() const {
    return detail::value_or_throw(try_as<Value>());
  }

 private:
  std::string text_;
};

}  // namespace bv

template <bv::schema::reflected Value>
struct bv::json_codec<Value> {
  static std::string write(const Value& value) {
    return detail::message_to_json(schema::type_of<Value>(), encode(value));
  }
  static result<Value> read(std::string_view json) {
    BV_ASSIGN(const auto message, detail::json_to_message(schema::type_of<Value>(), json));
    Value value{};
    BV_TRY(decode(message, value));
    return value;
  }
};
