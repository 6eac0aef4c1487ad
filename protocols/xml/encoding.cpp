// libxml2 can convert encodings too, but it does not know the precedence of RFC 7303, and it writes conversion errors
// to stderr.
#include "protocols/xml/encoding.hpp"

#include <iconv.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <utility>

namespace bv::soap {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t encoding_name_size_max = 40;
constexpr std::size_t declaration_size_bytes_max = 256;

/// First bytes that settle the encoding: a byte order mark, or `<` in a wide encoding (XML 1.0, appendix F).
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> encoding_signatures{{
    {"\xff\xfe\0\0"sv, "UTF-32LE"},
    {"\0\0\xfe\xff"sv, "UTF-32BE"},
    {"<\0\0\0"sv, "UTF-32LE"},
    {"\0\0\0<"sv, "UTF-32BE"},
    {"\xff\xfe"sv, "UTF-16LE"},
    {"\xfe\xff"sv, "UTF-16BE"},
    {"<\0"sv, "UTF-16LE"},
    {"\0<"sv, "UTF-16BE"},
    {"\xef\xbb\xbf"sv, "UTF-8"},
}};
/// `<?xm`, which is the same in all EBCDIC code pages.
constexpr std::string_view ebcdic_signature = "\x4c\x6f\xa7\x94";

/// Excludes the suffixes that change the behaviour of iconv, such as `//IGNORE`.
bool is_encoding_name(std::string_view name) {
  return !name.empty() && name.size() <= encoding_name_size_max && std::ranges::all_of(name, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
  });
}

result<std::string> convert_to_utf8(std::string input, const std::string& encoding) {
  if (!is_encoding_name(encoding)) return failure(error_kind::invalid, "xml_invalid", "the encoding's name is invalid");
  auto* const converter = ::iconv_open("UTF-8", encoding.c_str());
  if (reinterpret_cast<std::intptr_t>(converter) == -1)
    return failure(error_kind::invalid, "xml_invalid", "the encoding " + encoding + " is not supported");
  // One byte becomes at most one character, except in exotic encodings, which then fail.
  std::string output(4 * input.size() + 4, '\0');
  auto* source = input.data();
  auto* target = output.data();
  auto source_left = input.size(), target_left = output.size();
  constexpr auto failed = static_cast<std::size_t>(-1);
  const bool converted = ::iconv(converter, &source, &source_left, &target, &target_left) != failed &&
                         ::iconv(converter, nullptr, nullptr, &target, &target_left) != failed;
  ::iconv_close(converter);
  if (!converted) return failure(error_kind::invalid, "xml_invalid", "the document is not valid " + encoding);
  output.resize(output.size() - target_left);
  return output;
}

/// XML forbids white space before the declaration, but servers whose templates begin with a line break send it.
bytes_view from_declaration(bytes_view document) {
  const auto rest = document.substr(std::min(document.find_first_not_of(" \t\r\n"), document.size()));
  return rest.starts_with("<?xml") ? rest : document;
}

std::string declared_encoding(bytes_view document) {
  std::string head(document.substr(0, declaration_size_bytes_max));
  if (head.starts_with(ebcdic_signature)) head = convert_to_utf8(head, "IBM037").value_or("");
  const auto declaration = head.starts_with("<?xml") ? head.substr(0, head.find("?>")) : std::string();
  const auto quote = declaration.find_first_of("\"'", declaration.find("encoding"));
  if (quote == std::string::npos) return "UTF-8";
  return declaration.substr(quote + 1, declaration.find(declaration[quote], quote + 1) - quote - 1);
}

}  // namespace

result<std::string> xml_to_utf8(bytes_view document, std::string_view charset) {
  document = from_declaration(document);
  for (const auto& [signature, encoding] : encoding_signatures)
    if (document.starts_with(signature)) return convert_to_utf8(std::string(document), std::string(encoding));
  return convert_to_utf8(std::string(document), charset.empty() ? declared_encoding(document) : std::string(charset));
}

}  // namespace bv::soap
