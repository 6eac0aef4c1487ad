// Uses libxml2's HTML parser through its callbacks. No tree is built, so the depth of nesting does not matter.

#include "actors/shop/catalogue/sheets/html_text.hpp"

#include <libxml/HTMLparser.h>
#include <libxml/parser.h>

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/basics.hpp>
#include <memory>

namespace bv::catalogue::sheets {
namespace {

using namespace std::string_view_literals;

constexpr std::array paragraph_tags{"p"sv,  "h1"sv, "h2"sv, "h3"sv,    "h4"sv,         "h5"sv,  "h6"sv,     "ul"sv,
                                    "ol"sv, "dl"sv, "hr"sv, "table"sv, "blockquote"sv, "pre"sv, "section"sv};
constexpr std::array line_tags{"div"sv, "li"sv, "tr"sv, "dt"sv, "dd"sv, "caption"sv, "center"sv, "figcaption"sv};
constexpr std::array hidden_tags{"script"sv, "style"sv, "title"sv, "template"sv, "iframe"sv, "noscript"sv, "svg"sv};

/// Collects text. Separators are written only when more text follows, so the result is trimmed.
class plain_text_builder {
 public:
  explicit plain_text_builder(bool keeps_line_breaks) : keeps_line_breaks_(keeps_line_breaks) {}

  void add_tag(std::string_view tag, bool opens) {
    const auto is_in = [&](const auto& tags) { return std::ranges::find(tags, tag) != tags.end(); };
    if (is_in(hidden_tags)) hidden_depth_ = std::max(0, hidden_depth_ + (opens ? 1 : -1));
    if (is_in(paragraph_tags)) line_breaks_ = line_breaks_max;
    if (is_in(line_tags)) line_breaks_ = std::max(line_breaks_, 1);
    if (tag == "br" && opens) add_line_break();
    if (tag == "td" || tag == "th") space_ = true;
    if (tag == "li") bullet_ = opens;
    after_tag_ = tag == "br" || is_in(line_tags);
  }

  void add_text(std::string_view text) {
    constexpr auto no_break_space = "\xc2\xa0"sv;
    while (hidden_depth_ == 0 && !text.empty()) {
      const bool is_no_break_space = text.starts_with(no_break_space);
      const char c = is_no_break_space ? ' ' : text.front();
      text.remove_prefix(is_no_break_space ? no_break_space.size() : 1);
      if (c == '\n' && keeps_line_breaks_ && !after_tag_)
        add_line_break();
      else if (static_cast<unsigned char>(c) <= ' ')
        space_ = true;
      else
        add_visible(c);
    }
  }

  std::string take() { return std::move(text_); }

 private:
  static constexpr int line_breaks_max = 2;

  void add_line_break() { line_breaks_ = std::min(line_breaks_ + 1, line_breaks_max); }

  void add_visible(char c) {
    if (!text_.empty() && line_breaks_ > 0) text_.append(static_cast<std::size_t>(line_breaks_), '\n');
    if (!text_.empty() && line_breaks_ == 0 && space_) text_ += ' ';
    if (bullet_) text_ += "• ";
    text_ += c;
    line_breaks_ = 0;
    space_ = bullet_ = after_tag_ = false;
  }

  const bool keeps_line_breaks_;
  std::string text_;
  int line_breaks_ = 0, hidden_depth_ = 0;
  bool space_ = false, bullet_ = false;
  bool after_tag_ = false;  ///< a tag has just ended the line, so a line break in the source is only layout
};

plain_text_builder& builder_in(void* parser) {
  return *static_cast<plain_text_builder*>(static_cast<htmlParserCtxtPtr>(parser)->_private);
}

htmlSAXHandler text_callbacks() {
  htmlSAXHandler callbacks{};
  callbacks.startElement = [](void* parser, const xmlChar* tag, const xmlChar**) {
    builder_in(parser).add_tag(reinterpret_cast<const char*>(tag), true);
  };
  callbacks.endElement = [](void* parser, const xmlChar* tag) {
    builder_in(parser).add_tag(reinterpret_cast<const char*>(tag), false);
  };
  callbacks.characters = [](void* parser, const xmlChar* text, int size) {
    builder_in(parser).add_text({reinterpret_cast<const char*>(text), static_cast<std::size_t>(size)});
  };
  callbacks.ignorableWhitespace = callbacks.characters;
  return callbacks;
}

}  // namespace

std::string html_to_text(std::string_view html, bool keeps_line_breaks) {
  plain_text_builder builder(keeps_line_breaks || html.find('<') == html.npos);
  if (html.find_first_of("<&") == html.npos) {
    builder.add_text(html);
    return builder.take();
  }
  // libxml2 must be initialised before two threads use it.
  [[maybe_unused]] static const bool initialised = (xmlInitParser(), true);
  const std::unique_ptr<htmlParserCtxt, decltype(&htmlFreeParserCtxt)> parser(htmlNewParserCtxt(), htmlFreeParserCtxt);
  BV_ASSERT(parser != nullptr, "there is memory for a parser");
  *parser->sax = text_callbacks();
  parser->_private = &builder;
  // Text outside of any element would get an implied paragraph.
  const auto document = "<body><div>" + std::string(html);
  htmlCtxtReadMemory(
      parser.get(), document.data(), static_cast<int>(document.size()), nullptr, "UTF-8",
      HTML_PARSE_RECOVER | HTML_PARSE_NOERROR | HTML_PARSE_NOWARNING | HTML_PARSE_NONET | HTML_PARSE_IGNORE_ENC);
  return builder.take();
}

}  // namespace bv::catalogue::sheets
