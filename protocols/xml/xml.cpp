// Uses libxml2's push parser, because it stops at the first error. The other parsers go on without callbacks, and could
// then read a DOCTYPE unnoticed.
#include "protocols/xml/xml.hpp"

#include <libxml/parser.h>

#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "base/schema/validation.hpp"
#include "protocols/xml/encoding.hpp"

namespace bv::soap {
namespace {

std::string_view without_white_space(std::string_view text) {
  constexpr std::string_view white_space = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(white_space)));
  return text.substr(0, text.find_last_not_of(white_space) + 1);
}

std::string_view view_of(const xmlChar* text) { return text ? reinterpret_cast<const char*>(text) : ""; }

/// Without entity substitution, libxml2 passes each ampersand of an attribute on as a character reference.
std::string attribute_value(const xmlChar* begin, const xmlChar* end) {
  constexpr std::string_view ampersand = "&#38;";
  std::string_view rest(reinterpret_cast<const char*>(begin), static_cast<std::size_t>(end - begin));
  std::string value;
  while (!rest.empty()) {
    value += rest.front();
    rest.remove_prefix(rest.starts_with(ampersand) ? ampersand.size() : 1);
  }
  return value;
}

/// Builds the tree from the parser's callbacks.
struct tree_builder {
  /// libxml2 passes an attribute as its local name, prefix, namespace, and the begin and end of its value.
  static constexpr std::size_t pointers_per_attribute = 5;

  xmlParserCtxt* parser = nullptr;
  std::vector<xml_element> open = std::vector<xml_element>(1);  ///< the first stands for the document
  std::size_t nodes = 0;
  std::optional<error> rejection;
  std::optional<int> error_line;  ///< of the first error

  void reject(error reason) {
    rejection = std::move(reason);
    xmlStopParser(parser);
  }

  bool within(std::size_t count, std::size_t limit, const char* what) {
    if (count > limit)
      reject({error_kind::too_large, "xml_too_large", "the document has more than " + std::to_string(limit) + what});
    return count <= limit;
  }

  bool accepts_node(std::string_view uri) {
    nodes += 1;
    return within(nodes, xml_nodes_max, " elements and attributes") &&
           within(uri.size(), xml_namespace_size_bytes_max, " bytes in a namespace name");
  }

  void start_element(std::string_view uri, std::string_view name, std::span<const xmlChar*> attributes) {
    if (!within(open.size(), xml_depth_max, " levels of elements") || !accepts_node(uri)) return;
    xml_element element{std::string(uri), std::string(name)};
    for (; !attributes.empty(); attributes = attributes.subspan(pointers_per_attribute)) {
      if (!accepts_node(view_of(attributes[2]))) return;
      element.attributes.push_back({std::string(view_of(attributes[2])), std::string(view_of(attributes[0])),
                                    attribute_value(attributes[3], attributes[4])});
    }
    open.push_back(std::move(element));
  }

  void end_element() {
    if (rejection) return;
    auto element = std::move(open.back());
    open.pop_back();
    open.back().children.push_back(std::move(element));
  }
};

xmlSAXHandler tree_callbacks() {
  xmlSAXHandler callbacks{};
  callbacks.initialized = XML_SAX2_MAGIC;
  // It is called before the parser reads any declaration.
  callbacks.internalSubset = [](void* builder, const xmlChar*, const xmlChar*, const xmlChar*) {
    static_cast<tree_builder*>(builder)->reject({error_kind::invalid, "xml_invalid", "a DOCTYPE is not allowed"});
  };
  callbacks.startElementNs = [](void* builder, const xmlChar* name, const xmlChar*, const xmlChar* uri, int,
                                const xmlChar**, int attribute_count, int, const xmlChar** attributes) {
    const auto pointers = static_cast<std::size_t>(attribute_count) * tree_builder::pointers_per_attribute;
    static_cast<tree_builder*>(builder)->start_element(view_of(uri), view_of(name), {attributes, pointers});
  };
  callbacks.endElementNs = [](void* builder, const xmlChar*, const xmlChar*, const xmlChar*) {
    static_cast<tree_builder*>(builder)->end_element();
  };
  callbacks.characters = [](void* builder, const xmlChar* text, int size) {
    static_cast<tree_builder*>(builder)->open.back().text.append(reinterpret_cast<const char*>(text),
                                                                 static_cast<std::size_t>(size));
  };
  callbacks.cdataBlock = callbacks.characters;
  callbacks.ignorableWhitespace = callbacks.characters;
  // A namespace name that is not a URI, such as "Payment Service", is an error to libxml2, but parsers need not check
  // this (Namespaces in XML 1.0, section 8), and most do not.
  callbacks.serror = [](void* builder, auto* problem) {
    auto& line = static_cast<tree_builder*>(builder)->error_line;
    if (!line && problem->level != XML_ERR_WARNING && problem->code != XML_WAR_NS_URI) line = problem->line;
  };
  return callbacks;
}

}  // namespace

const xml_element* xml_element::child(std::string_view local_name) const {
  const auto found = std::ranges::find(children, local_name, &xml_element::name);
  return found == children.end() ? nullptr : &*found;
}

std::string_view xml_element::value_of(std::string_view local_name) const {
  const auto* const found = child(local_name);
  return found ? without_white_space(found->text) : std::string_view();
}

std::optional<std::string_view> xml_element::attribute(std::string_view uri, std::string_view local_name) const {
  for (const auto& candidate : attributes)
    if (candidate.namespace_uri == uri && candidate.name == local_name) return without_white_space(candidate.value);
  return std::nullopt;
}

result<xml_element> parse_xml(bytes_view document, std::string_view charset, std::size_t size_bytes_max) {
  if (document.size() > size_bytes_max)
    return failure(error_kind::too_large, "xml_too_large",
                   "the document has more than " + std::to_string(size_bytes_max) + " bytes");
  BV_ASSIGN(const auto text, xml_to_utf8(document, charset));
  // libxml2 would take NUL characters for the end of the input, or for a sign of another encoding.
  if (!is_xml_text(text)) return failure(error_kind::invalid, "xml_invalid", "the document has a control character");

  // libxml2 must be initialised before two threads use it.
  [[maybe_unused]] static const bool initialised = (xmlInitParser(), true);
  tree_builder builder;
  auto callbacks = tree_callbacks();
  const std::unique_ptr<xmlParserCtxt, void (*)(xmlParserCtxt*)> parser(
      xmlCreatePushParserCtxt(&callbacks, &builder, nullptr, 0, nullptr), xmlFreeParserCtxt);
  if (!parser) return failure(error_kind::internal, "xml_invalid", "libxml2 is out of memory");
  builder.parser = parser.get();
  xmlCtxtUseOptions(parser.get(), XML_PARSE_NONET | XML_PARSE_IGNORE_ENC);
  xmlParseChunk(parser.get(), text.data(), static_cast<int>(text.size()), 1);

  if (builder.rejection) return failure(*builder.rejection);
  auto& roots = builder.open.front().children;
  if (parser->wellFormed == 0 || builder.error_line || roots.size() != 1)
    return failure(error_kind::invalid, "xml_invalid",
                   "the document is not well-formed XML at line " + std::to_string(builder.error_line.value_or(1)));
  return std::move(roots.front());
}

bool is_xml_text(std::string_view text) {
  const auto is_forbidden = [](unsigned char c) { return c < ' ' && c != '\t' && c != '\n' && c != '\r'; };
  return std::ranges::none_of(text, is_forbidden) && schema::is_utf8(text) &&
         text.find("\ufffe") == std::string_view::npos && text.find("\uffff") == std::string_view::npos;
}

std::string escape_xml(std::string_view text) {
  std::string escaped;
  escaped.reserve(text.size());
  for (const char c : text) {
    switch (c) {
      case '&': escaped += "&amp;"; break;
      case '<': escaped += "&lt;"; break;
      case '>': escaped += "&gt;"; break;
      case '"': escaped += "&quot;"; break;
      // A parser would normalise these.
      case '\t': escaped += "&#9;"; break;
      case '\n': escaped += "&#10;"; break;
      case '\r': escaped += "&#13;"; break;
      default: escaped += c;
    }
  }
  return escaped;
}

std::string text_element(std::string_view name, std::string_view text) {
  return std::string("<").append(name).append(">").append(escape_xml(text)).append("</").append(name).append(">");
}

}  // namespace bv::soap
