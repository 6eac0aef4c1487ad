#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstdint>
#include <memory>
#include <span>

namespace bv::catalogue {

/// What the first bytes of each four-byte pixel mean. Inverted CMYK has 255 for no ink, as Adobe's programs write it.
enum class colour_model { grey, rgb, inverted_cmyk };

/// Converts pixels from an embedded ICC profile to sRGB, which browsers assume of a picture without one.
class srgb_conversion {
 public:
  /// Larger than the profiles of printing presses.
  static constexpr std::size_t profile_size_bytes_max = std::size_t{4} << 20;

  srgb_conversion(bytes_view profile, colour_model model);
  ~srgb_conversion();

  /// False if there is no profile, or it is damaged or for another colour model. Browsers ignore such a profile too.
  [[nodiscard]] bool has_profile() const;

  /// In place, to RGBA. Alpha is kept. Without a profile, CMYK is converted by the simple formula.
  void apply(std::span<std::uint8_t> pixels) const;

 private:
  struct handles;
  const std::unique_ptr<handles> handles_;
  const colour_model model_;
};

}  // namespace bv::catalogue
