// covers: protocols/xml/encoding.cpp
#include "protocols/xml/xml.hpp"

#include <doctest/doctest.h>

#include <array>

#include "runtime/random.hpp"
#include "tests/seeds.hpp"

namespace bv::soap {
namespace {

result<xml_element> parsed_xml(std::string_view document, std::string_view charset = {}) {
  return parse_xml(document, charset, 100'000);
}

/// The root's text, or the error.
std::string root_text(std::string_view document, std::string_view charset = {}) {
  const auto root = parsed_xml(document, charset);
  return root ? root->text : describe(root.error());
}

std::string as_utf16(std::u16string_view units, bool big_endian) {
  std::string encoded;
  for (const char16_t unit : units) {
    const auto high = static_cast<char>(unit >> 8), low = static_cast<char>(unit & 0xff);
    encoded += {big_endian ? high : low, big_endian ? low : high};
  }
  return encoded;
}

std::string repeated_xml(std::string_view piece, std::size_t count) {
  std::string text;
  for (std::size_t index = 0; index < count; ++index) text += piece;
  return text;
}

std::string random_xml_text(runtime::random_source& random) {
  constexpr std::array<std::string_view, 18> pieces{"a", " ",    "<",    ">",    "&",         "\"",
                                                    "'", "\r\n", "\t",   "]]>",  "&amp;",     "&#38;",
                                                    "é", "😀",    "<!--", "</a>", "<![CDATA[", "<!DOCTYPE a>"};
  std::string text;
  for (auto left = random.below(12); left > 0; --left) text += pieces.at(random.below(pieces.size()));
  return text;
}

TEST_CASE("xml: names are resolved, whatever their prefixes are") {
  const auto root =
      parsed_xml(R"(<x:a xmlns:x="urn:1" xmlns="urn:2" x:k=" 1 " k="2"><b> t </b><x:c xmlns:x="urn:3"/></x:a>)")
          .value();
  CHECK(root.is("urn:1", "a"));
  CHECK(root.attribute("urn:1", "k").value() == "1");
  CHECK(root.attribute("", "k").value() == "2");
  CHECK(root.children.at(0).is("urn:2", "b"));
  CHECK(root.children.at(1).is("urn:3", "c"));
  CHECK(root.value_of("b") == "t");
  CHECK(root_text("<a>1<![CDATA[<!DOCTYPE html>]]><!-- c -->&#x32;</a>") == "1<!DOCTYPE html>2");
}

TEST_CASE("xml: a namespace name need not be a URI") {
  CHECK(root_text("<a xmlns:x='Payment Service'><x:b/>t</a>") == "t");
  CHECK(root_text("<a xmlns='http://bücher.example/'>t</a>") == "t");
  CHECK(root_text("<a xmlns:x='Payment Service'>\n<y:b/></a>").ends_with("not well-formed XML at line 2"));
}

TEST_CASE("xml: the byte order mark comes before the charset, and the charset before the declaration") {
  const std::string latin_1 = "<?xml version='1.0' encoding = 'ISO-8859-1'?>";
  CHECK(root_text(latin_1 + "<a>\xe9</a>") == "é");
  CHECK(root_text("\r\n " + latin_1 + "<a>\xe9</a>") == "é");
  CHECK(root_text(latin_1 + "<a>é</a>", "UTF-8") == "é");
  CHECK(root_text("\xef\xbb\xbf" + latin_1 + "<a>é</a>", "windows-1252") == "é");
  CHECK(root_text("<a>\x80</a>", "windows-1252") == "€");
  CHECK(root_text("<?xml version=\"1.0\" encoding=\"Shift_JIS\"?><a>\x89\x7e</a>") == "円");
  for (const bool big_endian : {false, true}) {
    CHECK(root_text(as_utf16(u"\ufeff<a>é😀</a>", big_endian), "utf-8") == "é😀");
    CHECK(root_text(as_utf16(u"<?xml version='1.0' encoding='UTF-16'?><a>é😀</a>", big_endian), "utf-16") == "é😀");
  }
  // <?xml version="1.0" encoding="IBM037"?><a>b</a>
  CHECK(root_text(
            "\x4c\x6f\xa7\x94\x93\x40\xa5\x85\x99\xa2\x89\x96\x95\x7e\x7f\xf1\x4b\xf0\x7f\x40\x85\x95\x83\x96\x84\x89"
            "\x95\x87\x7e\x7f\xc9\xc2\xd4\xf0\xf3\xf7\x7f\x6f\x6e\x4c\x81\x6e\x82\x4c\x61\x81\x6e") == "b");
  CHECK(root_text("<a>\xe9</a>") == "xml_invalid: the document is not valid UTF-8");
  CHECK(root_text("<a/>", "unheard-of") == "xml_invalid: the encoding unheard-of is not supported");
  CHECK(root_text("<a/>", "UTF-8//IGNORE") == "xml_invalid: the encoding's name is invalid");
}

TEST_CASE("xml: a DOCTYPE is rejected in every encoding, before its declarations are read") {
  const std::string rejected = "xml_invalid: a DOCTYPE is not allowed";
  CHECK(root_text("<!DOCTYPE a><a/>") == rejected);
  CHECK(root_text("<!-- c --><!DOCTYPE a [<!ENTITY e 'x'><!ENTITY f '&e;&e;'> malformed]><a>&f;</a>") == rejected);
  CHECK(root_text(as_utf16(u"\ufeff<!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>", true)) == rejected);
}

TEST_CASE("xml: malformed documents are rejected") {
  for (const auto* const document :
       {"", " ", "<", "<a>", "<a></b>", "<a/><a/>", "<a/>b", "<x:a/>", "<a k='1' k='2'/>", "<a>&e;</a>", "<a>&#1;</a>",
        "<a>\x01</a>", "{}", "<?xml version='1.0' ><!DOCTYPE a [<!ENTITY e 'x'>]><a>&e;</a>"}) {
    const auto outcome = root_text(document);
    CHECK_MESSAGE(outcome.starts_with("xml_invalid"), std::string(document));
  }
  CHECK(!parsed_xml(std::string("<a/>\0<b/>", 9)).has_value());
  CHECK(root_text("<a>\n\n</b>").ends_with("at line 3"));
}

TEST_CASE("xml: a document at each limit is accepted, and one above it is not") {
  const auto nested = [](std::size_t depth) { return repeated_xml("<a>", depth) + repeated_xml("</a>", depth); };
  const auto wide = [](std::size_t nodes) { return "<a k=''>" + repeated_xml("<b/>", nodes - 2) + "</a>"; };
  const auto named = [](std::size_t size) { return "<a xmlns='urn:" + std::string(size - 4, 'n') + "'/>"; };
  const auto padded = [](std::size_t size) { return "<a/>" + std::string(size - 4, ' '); };
  for (const auto& document :
       {nested(xml_depth_max), wide(xml_nodes_max), named(xml_namespace_size_bytes_max), padded(100'000)})
    CHECK(root_text(document) == "");
  for (const auto& document : {nested(xml_depth_max + 1), repeated_xml("<a>", 30'000), wide(xml_nodes_max + 1),
                               named(xml_namespace_size_bytes_max + 1), padded(100'001)})
    CHECK(root_text(document).starts_with("xml_too_large"));
}

TEST_CASE("xml: escaped text stays text, and a truncated or damaged document never has more than its elements") {
  for (std::uint64_t seed = 0; seed < test::seed_count(300); ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    const auto text = random_xml_text(random), attribute = random_xml_text(random);
    auto document = std::string("<a k=\"").append(escape_xml(attribute)).append("\">");
    document.append(text_element("b", text)).append("</a>");
    const auto root = parsed_xml(document).value();
    CHECK(root.attributes.at(0).value == attribute);
    CHECK(root.children.size() == 1);
    CHECK(root.children.at(0).text == text);

    CHECK(!parsed_xml(document.substr(0, random.below(document.size()))).has_value());
    document[random.below(document.size())] = static_cast<char>(random.below(256));
    if (const auto damaged = parsed_xml(document)) {
      CHECK(damaged->children.size() == 1);
      CHECK(is_xml_text(damaged->children.at(0).text));
    }
  }
}

}  // namespace
}  // namespace bv::soap
