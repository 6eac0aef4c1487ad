#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/config/listen_address.hpp"
#include "base/config/texts.hpp"
#include "base/config/value.hpp"

namespace bv::config {

/// How people write the value of a key, and what becomes of it.
template <class T>
struct form {
  kind written;
  std::string accepts;  ///< for people: "fsync or os", "1 to 4096"
  /// Checks; the error, `config_value`, says what would be right. Never called with another kind of value.
  std::function<result<T>(const value&)> read;
};

form<bool> boolean();
/// `accepts`: "1 to 4096" unless it is given.
form<std::int64_t> integer(std::int64_t low, std::int64_t high, std::string accepts = {});
/// A number from 0 to 1.
form<double> ratio();
form<listen_address> address();
/// The name of a file.
form<std::string> file(std::string accepts = "a PEM file");

/// A number of `Unit`s, as std::chrono::milliseconds.
template <class Unit>
form<Unit> span(std::int64_t low, std::int64_t high) {
  auto number = integer(low, high);
  return {kind::integer, std::move(number.accepts), [read = std::move(number.read)](const value& said) -> result<Unit> {
            BV_ASSIGN(const auto count, read(said));
            return Unit{count};
          }};
}

/// A text that `parse` understands.
template <class T>
form<T> text(std::string accepts, result<T> (*parse)(std::string_view)) {
  return {kind::text, std::move(accepts),
          [parse](const value& said) -> result<T> { return parse(std::get<std::string>(said)); }};
}

/// A list of texts that `parse` understands, all together.
template <class T>
form<T> list(std::string accepts, result<T> (*parse)(const std::vector<std::string>&)) {
  return {kind::list, std::move(accepts),
          [parse](const value& said) -> result<T> { return parse(std::get<std::vector<std::string>>(said)); }};
}

/// One of some words.
template <class Choice>
form<Choice> choice(std::string accepts, std::vector<std::pair<std::string, Choice>> words) {
  return {kind::text, accepts, [accepts, words = std::move(words)](const value& said) -> result<Choice> {
            const auto& text = std::get<std::string>(said);
            for (const auto& [name, chosen] : words)
              if (name == text) return chosen;
            return refused("\"" + text + "\" is not known; it must be " + accepts);
          }};
}

}  // namespace bv::config
