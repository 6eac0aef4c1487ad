#pragma once

#include <string_view>

namespace bv::http {

// The value of a header field that is a list (RFC 9110 section 5.6.1).

inline std::string_view trim(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

/// Calls `each` for the trimmed parts of a list; stops when it returns true, and says so.
template <class Each>
bool any_of(std::string_view list, char separator, Each each) {
  for (;;) {
    const auto end = list.find(separator);
    if (const auto part = trim(list.substr(0, end)); !part.empty() && each(part)) return true;
    if (end == list.npos) return false;
    list.remove_prefix(end + 1);
  }
}

}  // namespace bv::http
