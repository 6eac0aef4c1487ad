#pragma once

#include <string>
#include <string_view>

namespace bv::catalogue::sheets {

/// The text that a browser would show for an HTML fragment in UTF-8, with line breaks between paragraphs, list items
/// and table rows. Line breaks of the source are kept if `keeps_line_breaks` is set or the fragment has no tags.
std::string html_to_text(std::string_view html, bool keeps_line_breaks);

}  // namespace bv::catalogue::sheets
