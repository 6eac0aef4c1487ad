#include "tools/server/node/config/value_text.hpp"

#include <algorithm>
#include <charconv>
#include <sstream>

#include "base/config/texts.hpp"

namespace bv::tools {
namespace {

template <class Number>
std::optional<config::value> number_from_text(const std::string& text) {
  Number number = 0;
  const char* end = text.data() + text.size();
  const auto [stopped, fault] = std::from_chars(text.data(), end, number);
  if (fault != std::errc{} || stopped != end) return std::nullopt;
  return config::value{number};
}

}  // namespace

std::optional<config::value> value_from_text(config::kind kind, const std::string& text) {
  switch (kind) {
    case config::kind::text: return config::value{text};
    case config::kind::boolean:
      if (text != "true" && text != "false") return std::nullopt;
      return config::value{text == "true"};
    case config::kind::integer: return number_from_text<std::int64_t>(text);
    case config::kind::number: return number_from_text<double>(text);
    case config::kind::list: {
      std::vector<std::string> members;
      std::istringstream rest(text);
      for (std::string member; std::getline(rest, member, ',');) members.push_back(member);
      return config::value{std::move(members)};
    }
  }
  return std::nullopt;
}

result<void> tidy_texts(config::value& value) {
  if (auto* const list = std::get_if<std::vector<std::string>>(&value))
    for (auto& member : *list) {
      const auto begin = std::min(member.find_first_not_of(' '), member.size());
      member = member.substr(begin, member.find_last_not_of(' ') + 1 - begin);
      BV_TRY(config::check_text(member));
    }
  if (const auto* const text = std::get_if<std::string>(&value)) return config::check_text(*text);
  return {};
}

std::string_view kind_name(config::kind written) {
  switch (written) {
    case config::kind::text: return "a quoted string";
    case config::kind::integer: return "an integer";
    case config::kind::number: return "a number";
    case config::kind::boolean: return "true or false";
    case config::kind::list: return "a list of strings";
  }
  return "";
}

}  // namespace bv::tools
