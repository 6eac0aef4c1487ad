#include <png.h>
#include <webp/decode.h>
#include <zlib.h>

#include <cstring>
#include <memory>
#include <string>

#include "actors/shop/catalogue/images/image.hpp"
#include "actors/shop/catalogue/images/jpeg_decoder.hpp"

namespace bv::catalogue {
namespace {

using namespace std::string_view_literals;

constexpr std::size_t pixel_bytes = 4;

const std::uint8_t* octets(bytes_view file) { return reinterpret_cast<const std::uint8_t*>(file.data()); }

auto unreadable(std::string_view format, std::string_view why) {
  return picture::malformed("picture_invalid", "this " + std::string(format) + " can't be read: " + std::string(why),
                            "upload.content");
}

result<image> blank(std::uint32_t width, std::uint32_t height, std::uint64_t pixels_max) {
  const auto pixels = std::uint64_t{width} * height;
  if (pixels == 0) return unreadable("picture", "it has no pixels");
  if (pixels > pixels_max)
    return picture::malformed("picture_too_large",
                              "the picture has " + std::to_string(width) + " by " + std::to_string(height) +
                                  " pixels; the maximum is " + std::to_string(pixels_max / 1'000'000) + " million",
                              "upload.content");
  return image{width, height, std::vector<std::uint8_t>(pixels * pixel_bytes)};
}

/// 0 beyond the end.
std::uint32_t integer_at(bytes_view data, std::size_t at, std::size_t size, bool big_endian = true) {
  std::uint32_t number = 0;
  for (std::size_t i = 0; i < size && at + size <= data.size(); ++i)
    number = number << 8 | octets(data)[at + (big_endian ? i : size - 1 - i)];
  return number;
}

/// The tag Orientation of Exif data, which is a TIFF file (CIPA DC-008, 4.6.4); 1, upright, without one.
std::uint32_t orientation_of(bytes_view tiff) {
  constexpr std::uint32_t orientation_tag = 0x0112, tag_bytes = 12;
  const auto read = [&](std::size_t offset, std::size_t size) {
    return integer_at(tiff, offset, size, tiff.starts_with("MM"));
  };
  const std::size_t directory = read(4, 4);
  for (std::size_t tag = 0; tag < read(directory, 2); ++tag)
    if (const auto entry = directory + 2 + tag * tag_bytes; read(entry, 2) == orientation_tag)
      return read(entry + 8, 2);
  return 1;
}

image upright(image stored, std::uint32_t orientation) {
  if (orientation < 2 || orientation > 8) return stored;
  const bool transposed = orientation >= 5;
  const bool from_right = orientation == 2 || orientation == 3 || orientation >= 7;
  const bool from_bottom = orientation == 3 || orientation == 4 || orientation == 6 || orientation == 7;
  image shown{transposed ? stored.height : stored.width, transposed ? stored.width : stored.height,
              std::vector<std::uint8_t>(stored.rgba.size())};
  auto* to = shown.rgba.data();
  for (std::size_t y = 0; y < shown.height; ++y)
    for (std::size_t x = 0; x < shown.width; ++x, to += pixel_bytes) {
      const auto column = transposed ? y : x, row = transposed ? x : y;
      const auto from = (from_bottom ? stored.height - 1 - row : row) * stored.width +
                        (from_right ? stored.width - 1 - column : column);
      std::memcpy(to, &stored.rgba[from * pixel_bytes], pixel_bytes);
    }
  return shown;
}

result<image> read_jpeg(bytes_view file, std::uint64_t pixels_max) {
  jpeg_decoder decoder(file);
  jpeg_decoder::header header;
  if (!decoder.read_header(header)) return unreadable("JPEG", decoder.problem());
  BV_ASSIGN(auto read, blank(header.width, header.height, pixels_max));
  if (!decoder.read_pixels(read.rgba)) return unreadable("JPEG", decoder.problem());
  srgb_conversion(header.profile, header.model).apply(read.rgba);
  return upright(std::move(read), orientation_of(header.exif));
}

/// What libpng's simplified interface does not expose (PNG, third edition, 11.3).
struct png_metadata {
  bytes_view compressed_profile, exif;
  colour_model model = colour_model::rgb;
  bytes without_gamma;  ///< the file without the chunks that a profile overrides
};

png_metadata read_png_metadata(bytes_view file) {
  constexpr std::size_t signature_bytes = 8, chunk_frame_bytes = 12, colour_type_offset = 9;
  png_metadata found;
  found.without_gamma = file.substr(0, signature_bytes);
  for (auto at = signature_bytes; at + chunk_frame_bytes <= file.size();) {
    const std::size_t size = integer_at(file, at, 4);
    const auto type = file.substr(at + 4, 4), data = file.substr(at + 8, size);
    if (type == "IHDR" && (integer_at(data, colour_type_offset, 1) & PNG_COLOR_MASK_COLOR) == 0)
      found.model = colour_model::grey;
    if (type == "eXIf") found.exif = data.substr(data.starts_with("Exif\0\0"sv) ? 6 : 0);
    // The profile follows its name, a zero and the compression method.
    if (const auto name_end = data.find('\0'); type == "iCCP" && name_end != data.npos && name_end + 2 < data.size())
      found.compressed_profile = data.substr(name_end + 2);
    if (type != "gAMA" && type != "cHRM" && type != "iCCP")
      found.without_gamma += file.substr(at, size + chunk_frame_bytes);
    at += size + chunk_frame_bytes;
  }
  return found;
}

/// Empty if it is damaged or too large.
bytes inflated_profile(bytes_view compressed) {
  if (compressed.empty()) return {};
  bytes profile(srgb_conversion::profile_size_bytes_max, '\0');
  uLongf size = profile.size();
  const auto status =
      uncompress(reinterpret_cast<Bytef*>(profile.data()), &size, octets(compressed), compressed.size());
  return profile.substr(0, status == Z_OK ? size : 0);
}

/// libpng allocates the length that a chunk before the pixels declares, up to 2 GiB, before it reads the chunk.
bool has_overlong_chunk(bytes_view file) {
  constexpr std::size_t signature_bytes = 8, header_bytes = 8, checksum_bytes = 4;
  for (auto at = signature_bytes; at + header_bytes <= file.size() && file.substr(at + 4, 4) != "IDAT";) {
    at += header_bytes + integer_at(file, at, 4) + checksum_bytes;
    if (at > file.size()) return true;
  }
  return false;
}

result<image> read_png(bytes_view file, std::uint64_t pixels_max) {
  if (has_overlong_chunk(file)) return unreadable("PNG", "a chunk is longer than the rest of the file");
  const auto metadata = read_png_metadata(file);
  const srgb_conversion conversion(inflated_profile(metadata.compressed_profile), metadata.model);
  if (conversion.has_profile()) file = metadata.without_gamma;  // libpng would correct the gamma a second time
  png_image png{};
  png.version = PNG_IMAGE_VERSION;
  const std::unique_ptr<png_image, decltype(&png_image_free)> freed(&png, png_image_free);
  if (!png_image_begin_read_from_memory(&png, file.data(), file.size())) return unreadable("PNG", png.message);
  BV_ASSIGN(auto read, blank(png.width, png.height, pixels_max));
  png.format = PNG_FORMAT_RGBA;
  png.flags |= PNG_IMAGE_FLAG_16BIT_sRGB;  // as browsers take it
  if (!png_image_finish_read(&png, nullptr, read.rgba.data(), 0, nullptr)) return unreadable("PNG", png.message);
  conversion.apply(read.rgba);
  return upright(std::move(read), orientation_of(metadata.exif));
}

/// The ICCP chunk of the RIFF container (RFC 9649, 2.7.1.4); empty without one.
bytes_view webp_profile(bytes_view file) {
  constexpr std::size_t file_header_bytes = 12, chunk_header_bytes = 8;
  for (auto at = file_header_bytes; at + chunk_header_bytes <= file.size();) {
    const std::size_t size = integer_at(file, at + 4, 4, false);
    if (file.substr(at, 4) == "ICCP") return file.substr(at + chunk_header_bytes, size);
    at += chunk_header_bytes + size + size % 2;
  }
  return {};
}

result<image> read_webp(bytes_view file, std::uint64_t pixels_max) {
  int width = 0, height = 0;
  if (!WebPGetInfo(octets(file), file.size(), &width, &height)) return unreadable("WebP", "its header is damaged");
  BV_ASSIGN(auto read, blank(static_cast<std::uint32_t>(width), static_cast<std::uint32_t>(height), pixels_max));
  if (!WebPDecodeRGBAInto(octets(file), file.size(), read.rgba.data(), read.rgba.size(),
                          width * static_cast<int>(pixel_bytes)))
    return unreadable("WebP", "it is damaged, or animated");
  srgb_conversion(webp_profile(file), colour_model::rgb).apply(read.rgba);
  return read;
}

}  // namespace

result<image> read_image(bytes_view file, std::uint64_t pixels_max) {
  if (file.starts_with("\xff\xd8\xff")) return read_jpeg(file, pixels_max);
  if (file.starts_with("\x89PNG")) return read_png(file, pixels_max);
  if (file.starts_with("RIFF")) return read_webp(file, pixels_max);
  return unreadable("file", "save it as JPEG, PNG or WebP");
}

}  // namespace bv::catalogue
