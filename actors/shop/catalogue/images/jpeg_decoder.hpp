#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>

#include "actors/shop/catalogue/images/colour_profile.hpp"

namespace bv::catalogue {

/// Decodes a JPEG with libjpeg-turbo. It tolerates the deviations of cameras and editors that lose no pixels, and fails
/// where the library would invent some.
class jpeg_decoder {
 public:
  struct header {
    std::uint32_t width = 0, height = 0;
    colour_model model = colour_model::rgb;
    bytes profile;  ///< ICC; may be empty
    bytes exif;     ///< a TIFF file; may be empty
  };

  /// `file` must outlive it.
  explicit jpeg_decoder(bytes_view file);
  ~jpeg_decoder();

  // Call these once each, in this order. After one has returned false, only problem() may be called.
  [[nodiscard]] bool read_header(header& into);
  /// Four bytes for each pixel, in the header's colour model.
  [[nodiscard]] bool read_pixels(std::span<std::uint8_t> pixels);

  [[nodiscard]] std::string problem() const;

 private:
  struct session;
  const std::unique_ptr<session> session_;
};

}  // namespace bv::catalogue
