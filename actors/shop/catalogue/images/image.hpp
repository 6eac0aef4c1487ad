#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstdint>
#include <vector>

#include "actors/shop/catalogue/contracts/picture.hpp"

namespace bv::catalogue {

/// Pixels of four bytes (red, green, blue, alpha), row by row from the top.
struct image {
  std::uint32_t width = 0, height = 0;
  std::vector<std::uint8_t> rgba;
};

/// A JPEG, PNG or WebP, converted to sRGB. A JPEG or PNG is rotated as its Exif data says. The number of pixels is
/// checked before any is decoded. Errors: `picture_invalid`, `picture_too_large`.
result<image> read_image(bytes_view file, std::uint64_t pixels_max);

/// The sizes that a picture is served in, the smallest first: none larger than it is, or than 1600 by 1600.
/// Together they have less than a megabyte. Error: `picture_too_large`.
result<std::vector<picture::size>> sizes_of(const image& whole);

/// The largest of them, in a quality that survives being encoded once more, and small enough to be uploaded.
result<bytes> shrunk_for_upload(const image& whole);

}  // namespace bv::catalogue
