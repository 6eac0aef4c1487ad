#include "protocols/http/core/target.hpp"

#include "base/text/hex_digit.hpp"

namespace bv::http {
namespace {

tl::unexpected<error> bad_target(std::string message) {
  return failure(error_kind::invalid, "bad_target", std::move(message));
}

/// Calls `each` for the parts of `text` between separators.
template <class Each>
bool split(std::string_view text, char separator, Each each) {
  for (;;) {
    const auto end = text.find(separator);
    if (!each(text.substr(0, end))) return false;
    if (end == text.npos) return true;
    text.remove_prefix(end + 1);
  }
}

}  // namespace

std::optional<std::string_view> target::decode(std::string_view text, bool plus_is_space) {
  if (text.find_first_of(plus_is_space ? "%+" : "%") == text.npos) return text;
  const auto start = scratch_.size();
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%') {
      const int high = i + 2 < text.size() ? hex_digit(text[i + 1]) : -1;
      const int low = i + 2 < text.size() ? hex_digit(text[i + 2]) : -1;
      if (high < 0 || low < 0) return std::nullopt;
      scratch_ += static_cast<char>(high * 16 + low);
      i += 2;
    } else {
      scratch_ += plus_is_space && text[i] == '+' ? ' ' : text[i];
    }
  }
  return std::string_view(scratch_).substr(start);
}

result<void> target::parse(std::string_view text) {
  segments_.clear();
  query_.clear();
  scratch_.clear();
  scratch_.reserve(text.size());
  text_ = path_ = text;
  if (text == "*") return {};
  if (const auto scheme = text.find("://"); !text.starts_with('/') && scheme != text.npos) {
    const auto slash = text.find('/', scheme + 3);
    text = slash == text.npos ? std::string_view("/") : text.substr(slash);
  }
  if (!text.starts_with('/')) return bad_target("the request target must start with '/'");
  if (const auto hash = text.find('#'); hash != text.npos)
    return bad_target("a request target must not contain a fragment ('#')");

  const auto mark = text.find('?');
  path_ = text.substr(0, mark);
  const bool path_is_sound = split(path_.substr(1), '/', [&](std::string_view part) {
    const auto decoded = decode(part, false);
    if (decoded) segments_.push_back(*decoded);
    return decoded.has_value();
  });
  if (!path_is_sound) return bad_target("the path contains a '%' that is not followed by two hexadecimal digits");
  if (mark == text.npos) return {};

  const bool query_is_sound = split(text.substr(mark + 1), '&', [&](std::string_view part) {
    if (part.empty()) return true;
    const auto equals = part.find('=');
    const auto name = decode(part.substr(0, equals), true);
    const auto value = decode(equals == part.npos ? std::string_view() : part.substr(equals + 1), true);
    if (name && value) query_.push_back({*name, *value});
    return name && value;
  });
  if (!query_is_sound) return bad_target("the query contains a '%' that is not followed by two hexadecimal digits");
  return {};
}

std::optional<std::string_view> target::parameter(std::string_view name) const {
  for (const auto& one : query_)
    if (one.name == name) return one.value;
  return std::nullopt;
}

result<std::optional<std::string_view>> target::one(std::string_view name) const {
  std::optional<std::string_view> found;
  for (const auto& each : query_) {
    if (each.name != name) continue;
    if (found) return failure(error_kind::invalid, "repeated_parameter", "can be given once only", std::string(name));
    found = each.value;
  }
  return found;
}

std::string target::list(std::string_view name) const {
  std::string all;
  for (const auto& each : query_)
    if (each.name == name) (all += all.empty() ? "" : ",") += each.value;
  return all;
}

}  // namespace bv::http
