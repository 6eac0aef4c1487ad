#include <bitvelocity/picture.hpp>

#include "base/text/base64.hpp"

namespace bv {
namespace {

/// The image patterns of the WHATWG MIME Sniffing standard, section 6.1.
std::string_view picture_media_type(std::string_view file) {
  constexpr std::size_t riff_header_bytes = 8;
  if (file.starts_with("\x89PNG\r\n\x1a\n")) return "image/png";
  if (file.starts_with("\xff\xd8\xff")) return "image/jpeg";
  if (file.starts_with("GIF87a") || file.starts_with("GIF89a")) return "image/gif";
  if (file.starts_with("RIFF") && file.size() > riff_header_bytes &&
      file.substr(riff_header_bytes).starts_with("WEBPVP"))
    return "image/webp";
  return {};
}

}  // namespace

std::optional<picture_file> decode_picture(std::string_view base64) {
  picture_file file;
  if (!from_base64(base64, file.content)) return std::nullopt;
  file.media_type = picture_media_type(file.content);
  if (file.media_type.empty()) return std::nullopt;
  return file;
}

}  // namespace bv
