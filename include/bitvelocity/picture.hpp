// Pictures that users upload as base64 text, for a `$Bv.file` query to serve.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace bv {

/// The two fields of a `$Bv.file` response.
struct picture_file {
  std::string media_type;  ///< image/png, image/jpeg, image/gif or image/webp
  std::string content;
};

/// Decodes padded base64 and identifies the format by the file's signature; the pixels are not checked. Returns
/// `std::nullopt` for anything else, including SVG, which can contain scripts.
std::optional<picture_file> decode_picture(std::string_view base64);

}  // namespace bv
