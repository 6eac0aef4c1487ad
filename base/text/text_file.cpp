#include "base/text/text_file.hpp"

#include <array>
#include <fstream>

#include "base/text/byte_order_mark.hpp"
#include "base/text/line_ends.hpp"

namespace bv {

result<std::string> read_text_file(const std::string& file, std::size_t size_bytes_max) {
  std::ifstream in(file, std::ios::binary);
  std::string text;
  for (std::array<char, 16384> piece; in && text.size() <= size_bytes_max;)
    text.append(piece.data(), static_cast<std::size_t>(in.read(piece.data(), piece.size()).gcount()));
  if (text.size() > size_bytes_max)
    return failure(error_kind::invalid, "file_too_large",
                   "it has more than " + std::to_string(size_bytes_max) + " bytes", file);
  if (!in.eof() || in.bad())
    return failure(error_kind::invalid, "file_unreadable", "it cannot be read; check that it exists and is readable",
                   file);
  if (is_utf16(text)) return failure(error_kind::invalid, "not_utf8", "the text is UTF-16: save it as UTF-8", file);
  text = with_line_feeds(without_mark(text));
  std::erase(text, '\r');
  return text;
}

}  // namespace bv
