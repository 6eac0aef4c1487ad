#pragma once

#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::soap {

/// Converts an XML document to UTF-8. The encoding is named by the byte order mark, else by `charset` from the
/// Content-Type, else by the XML declaration; the default is UTF-8 (RFC 7303, section 3.2). The declaration stays as it
/// is. Error `xml_invalid`.
result<std::string> xml_to_utf8(bytes_view document, std::string_view charset);

}  // namespace bv::soap
