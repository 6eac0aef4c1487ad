#pragma once

#include <string>
#include <string_view>

namespace bv {

/// RFC 4648 section 5, without padding: it fits a URL and a header's token.
std::string to_base64url(std::string_view data);
/// Appends to `data`. False if the text has other characters.
bool from_base64url(std::string_view text, std::string& data);

}  // namespace bv
