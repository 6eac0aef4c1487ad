#include <unicode/ucnv.h>
#include <unicode/unistr.h>

#include <algorithm>
#include <bitvelocity/toolkit/csv.hpp>

#include "actors/shop/catalogue/sheets/reader.hpp"

namespace bv::catalogue::sheets {
namespace {

struct decoded {
  std::string text;            ///< up to the fault, if there is one
  std::size_t left_bytes = 0;  ///< at the end: the beginning of a character
  bool sound = false;
};

decoded decode_as(const std::string& encoding, bytes_view raw, bool last) {
  UErrorCode failed = U_ZERO_ERROR;
  const icu::LocalUConverterPointer converter(ucnv_open(encoding.c_str(), &failed));
  if (U_FAILURE(failed)) return {};
  ucnv_setToUCallBack(converter.getAlias(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr, &failed);
  std::u16string units(2 * raw.size() + 2, u'\0');
  auto* to = units.data();
  const auto* from = raw.data();
  ucnv_toUnicode(converter.getAlias(), &to, to + units.size(), &from, from + raw.size(), nullptr, last, &failed);
  decoded made{.sound = U_SUCCESS(failed) != 0};
  icu::UnicodeString(false, units.data(), static_cast<std::int32_t>(to - units.data())).toUTF8String(made.text);
  if (made.sound) made.left_bytes = static_cast<std::size_t>(ucnv_toUCountPending(converter.getAlias(), &failed));
  return made;
}

bool is_beyond_ascii(char c) { return static_cast<unsigned char>(c) >= 0x80; }

/// Takes the byte-order mark away from the beginning of a file, and notes what it says.
result<void> read_mark(product_import::place& at, bytes_view& raw) {
  if (raw.starts_with("PK\3\4") || raw.starts_with("\xd0\xcf\x11\xe0"))
    return product_import::malformed("file_unreadable", "this is a workbook: save its sheet as CSV");
  if (is_utf16(raw)) {
    at.encoding = raw.front() == '\xff' ? "UTF-16LE" : "UTF-16BE";
    raw.remove_prefix(2);
  } else if (without_mark(raw).size() < raw.size()) {
    at.encoding = "UTF-8";
    raw = without_mark(raw);
  }
  return {};
}

}  // namespace

bool is_encoding(const std::string& name) {
  UErrorCode failed = U_ZERO_ERROR;
  const icu::LocalUConverterPointer converter(ucnv_open(name.c_str(), &failed));
  if (U_FAILURE(failed)) return false;
  // Those that shift between alphabets, or between byte orders, would have to be remembered from chunk to chunk.
  const auto type = ucnv_getType(converter.getAlias());
  return type == UCNV_SBCS || type == UCNV_MBCS || type == UCNV_LATIN_1 || type == UCNV_US_ASCII || type == UCNV_UTF8 ||
         type == UCNV_UTF16_LittleEndian || type == UCNV_UTF16_BigEndian;
}

result<void> decode_chunk(product_import::place& at, bytes_view chunk, bool last, const std::string& legacy) {
  // Less is kept for the next chunk: a mark must be whole, and a few bytes of Shift_JIS may happen to be UTF-8.
  constexpr std::size_t evidence_bytes = 256;
  const auto joined = std::exchange(at.undecoded, {}).append(chunk);
  bytes_view raw = joined;
  const bool at_beginning = at.lines_read == 0 && at.unread.empty();
  const auto telling_bytes = static_cast<std::size_t>(raw.end() - std::ranges::find_if(raw, is_beyond_ascii));
  if (!last && ((at_beginning && raw.size() < evidence_bytes) ||
                (at.encoding.empty() && telling_bytes > 0 && telling_bytes < evidence_bytes))) {
    at.undecoded = raw;
    return {};
  }
  if (at_beginning) BV_TRY(read_mark(at, raw));

  const bool undecided = at.encoding.empty();
  auto encoding = undecided ? "UTF-8" : at.encoding;
  auto read = decode_as(encoding, raw, last);
  if (!read.sound && undecided && !legacy.empty()) read = decode_as(encoding = legacy, raw, last);
  if (const auto zero = read.text.find('\0'); zero != bytes::npos) read = {read.text.substr(0, zero)};
  at.unread += read.text;
  if (!read.sound)
    return product_import::malformed(
        "file_unreadable",
        "line " + std::to_string(at.lines_read + 1 + std::ranges::count(at.unread, '\n')) + " is not " + encoding +
            ": specify a locale such as de or ja, or an encoding such as windows-1252, Shift_JIS or UTF-16LE");
  if (telling_bytes > 0) at.encoding = encoding;
  at.undecoded = raw.substr(raw.size() - read.left_bytes);
  return {};
}

}  // namespace bv::catalogue::sheets
