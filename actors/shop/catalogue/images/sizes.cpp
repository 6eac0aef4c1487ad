#include <webp/encode.h>

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/basics.hpp>
#include <memory>

#include "actors/shop/catalogue/images/image.hpp"

namespace bv::catalogue {
namespace {

constexpr std::uint32_t side_max = 1600;
constexpr std::array<std::uint32_t, 3> smaller_widths{960, 480, 160};
constexpr std::size_t size_bytes_max = 950'000;  // of a command or an event, with room for the rest
/// What is as noisy as gravel takes a lower one.
constexpr std::array served_qualities{80.F, 50.F, 10.F}, upload_qualities{92.F, 70.F, 10.F};

/// An image as the encoder has it. It fails only without memory.
class canvas {
 public:
  explicit canvas(const image& of) {
    BV_ASSERT(WebPPictureInit(&picture_), "libwebp is the one that we were built with");
    picture_.use_argb = 1;
    picture_.width = static_cast<int>(of.width);
    picture_.height = static_cast<int>(of.height);
    BV_ASSERT(WebPPictureImportRGBA(&picture_, of.rgba.data(), picture_.width * 4), "there is memory for a picture");
    if (std::max(of.width, of.height) > side_max) shrink(side_max, std::max(of.width, of.height));
  }
  canvas(const canvas&) = delete;
  canvas& operator=(const canvas&) = delete;
  ~canvas() { WebPPictureFree(&picture_); }

  [[nodiscard]] std::uint32_t width() const { return static_cast<std::uint32_t>(picture_.width); }

  /// By the factor `to` / `from`.
  void shrink(std::int64_t to, std::int64_t from) {
    const auto scaled = [&](int side) { return std::max(1, static_cast<int>((side * to + from / 2) / from)); };
    BV_ASSERT(WebPPictureRescale(&picture_, scaled(picture_.width), scaled(picture_.height)),
              "there is memory for a picture");
  }

  picture::size encoded(float quality) {
    WebPConfig config;
    BV_ASSERT(WebPConfigPreset(&config, WEBP_PRESET_PHOTO, quality), "libwebp is the one that we were built with");
    config.method = 2;  // of 6: an actor waits for it
    picture::size made{width(), static_cast<std::uint32_t>(picture_.height), {}};
    picture_.custom_ptr = &made.webp;
    picture_.writer = [](const std::uint8_t* data, std::size_t size, const WebPPicture* of) {
      static_cast<bytes*>(of->custom_ptr)->append(reinterpret_cast<const char*>(data), size);
      return 1;
    };
    BV_ASSERT(WebPEncode(&config, &picture_), "a picture of this size can be encoded");
    return made;
  }

 private:
  WebPPicture picture_{};
};

auto too_detailed() {
  return picture::malformed("picture_too_large",
                            "the picture exceeds one megabyte at every quality setting; make it smaller",
                            "upload.content");
}

}  // namespace

result<std::vector<picture::size>> sizes_of(const image& whole) {
  for (const auto quality : served_qualities) {
    canvas shrinking(whole);
    std::vector sizes{shrinking.encoded(quality)};
    for (const auto width : smaller_widths) {
      if (width >= shrinking.width()) continue;
      shrinking.shrink(width, shrinking.width());
      sizes.insert(sizes.begin(), shrinking.encoded(quality));
    }
    std::size_t size_bytes = 0;
    for (const auto& one : sizes) size_bytes += one.webp.size();
    if (size_bytes <= size_bytes_max) return sizes;
  }
  return too_detailed();
}

result<bytes> shrunk_for_upload(const image& whole) {
  canvas shrunk(whole);
  for (const auto quality : upload_qualities)
    if (auto made = shrunk.encoded(quality); made.webp.size() <= size_bytes_max) return std::move(made.webp);
  return too_detailed();
}

}  // namespace bv::catalogue
