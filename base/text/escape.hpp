// The escapes of JSON strings (RFC 8259, section 7), which TOML, logs and terminal output use too.
#pragma once

#include "base/hex.hpp"

namespace bv {

/// Control characters, line and paragraph separators, and the embeddings, overrides and isolates of text direction.
constexpr bool is_unsafe_to_display(char32_t code) {
  return code < 0x20 || (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e) ||
         (code >= 0x2066 && code <= 0x2069);
}

/// Appends the escape of `code`, which is at most U+FFFF. `short_forms` selects which of \n, \r and \t are used.
inline void append_json_escape(std::string& out, char32_t code, std::string_view short_forms = "nrt") {
  const char letter = code == '\n' ? 'n' : code == '\r' ? 'r' : code == '\t' ? 't' : '\0';
  if (code == '"' || code == '\\')
    out += {'\\', static_cast<char>(code)};
  else if (short_forms.find(letter) != std::string_view::npos)
    out += {'\\', letter};
  else
    write_hex(std::span(out.append("\\u0000")).last(4), code);
}

/// Appends `text`, escaping what JSON requires and the ASCII characters in `extra`. It does not validate UTF-8.
inline void append_json_escaped(std::string& out, std::string_view text, std::string_view short_forms = "nrt",
                                std::string_view extra = {}) {
  std::size_t done = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    if (byte >= 0x20 && byte != '"' && byte != '\\' && extra.find(text[i]) == std::string_view::npos) continue;
    append_json_escape(out.append(text, done, i - done), byte, short_forms);
    done = i + 1;
  }
  out.append(text, done);
}

}  // namespace bv
