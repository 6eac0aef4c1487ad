#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/schema/validation.hpp"

namespace bv::schema {

/// `text` with `?` in place of each byte that is not part of a UTF-8 character, so that JSON and HTML can hold it.
inline std::string valid_text(std::string_view text) {
  constexpr std::size_t character_size_max = 4;
  std::string valid;
  while (!text.empty()) {
    std::size_t size = 1;
    while (size <= character_size_max && !is_utf8(text.substr(0, size))) ++size;
    const auto character = size <= character_size_max ? text.substr(0, size) : "?";
    valid += character;
    text.remove_prefix(character.size());
  }
  return valid;
}

}  // namespace bv::schema
