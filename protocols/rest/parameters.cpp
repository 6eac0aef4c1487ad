#include "protocols/rest/parameters.hpp"

#include <charconv>

#include "protocols/http/core/message.hpp"

namespace bv::rest {

result<std::uint64_t> number_named(std::string_view name, std::string_view text, std::uint64_t min, std::uint64_t max) {
  std::uint64_t value = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (read.ec == std::errc() && read.ptr == text.data() + text.size() && value >= min && value <= max) return value;
  std::string message(name);
  http::append_number(message += " must be a number from ", min);
  http::append_number(message += " to ", max);
  return failure(error_kind::invalid, "bad_parameter", std::move(message), std::string(name));
}

result<std::uint64_t> number_parameter(const request& asked, std::string_view name, std::uint64_t otherwise,
                                       std::uint64_t min, std::uint64_t max) {
  BV_ASSIGN(const auto text, asked.where.one(name));
  return text ? number_named(name, *text, min, max) : otherwise;
}

result<std::uint64_t> limit_in(const request& asked) {
  constexpr std::uint64_t usual = 100, at_most = 1000;
  return number_parameter(asked, "limit", usual, 1, at_most);
}

response uncached(response answer) {
  answer.add("Cache-Control", "no-store");
  return answer;
}

}  // namespace bv::rest
