#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::soap {

inline constexpr std::size_t xml_depth_max = 32;
/// Elements and attributes of one document, together.
inline constexpr std::size_t xml_nodes_max = 4096;
inline constexpr std::size_t xml_namespace_size_bytes_max = 512;

struct xml_attribute {
  std::string namespace_uri, name, value;
};

/// An element with resolved namespaces. Names are local names, and all text is UTF-8.
struct xml_element {
  std::string namespace_uri, name;
  std::string text = {};  ///< its own character data, without that of its children
  std::vector<xml_attribute> attributes = {};
  std::vector<xml_element> children = {};

  [[nodiscard]] bool is(std::string_view uri, std::string_view local_name) const {
    return namespace_uri == uri && name == local_name;
  }
  /// The first child with that name in any namespace, or null.
  [[nodiscard]] const xml_element* child(std::string_view local_name) const;
  /// The text of that child without surrounding white space; empty if there is no such child.
  [[nodiscard]] std::string_view value_of(std::string_view local_name) const;
  /// Without surrounding white space.
  [[nodiscard]] std::optional<std::string_view> attribute(std::string_view uri, std::string_view local_name) const;
};

/// Parses a document in any encoding that xml_to_utf8() accepts. It rejects a DOCTYPE, so it expands no entity and reads
/// no file or URL. Errors: `xml_too_large` above `size_bytes_max` or one of the limits above, `xml_invalid`. Messages do
/// not quote the document. Threads: any.
result<xml_element> parse_xml(bytes_view document, std::string_view charset, std::size_t size_bytes_max);

/// Whether XML 1.0 can represent it: UTF-8 without control characters other than tab, line feed and carriage return.
bool is_xml_text(std::string_view text);
/// For character data and for attributes in double quotes. `text` must satisfy is_xml_text().
std::string escape_xml(std::string_view text);
/// `<name>text</name>`, with the text escaped.
std::string text_element(std::string_view name, std::string_view text);

}  // namespace bv::soap
