// covers: actors/shop/catalogue/images/read_image.cpp actors/shop/catalogue/images/sizes.cpp actors/shop/catalogue/views/picture_view.cpp
// covers: actors/shop/catalogue/images/colour_profile.cpp actors/shop/catalogue/images/jpeg_decoder.cpp
#include "actors/shop/catalogue/contracts/picture.hpp"

#include <lcms2.h>
#include <png.h>
#include <turbojpeg.h>
#include <zlib.h>

#include "actors/catalogue_aggregates.hpp"
#include "actors/shop/catalogue/images/image.hpp"
#include "actors/shop/catalogue/views/views.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::catalogue::picture {
namespace {

using namespace std::string_literals;

/// Black, with the upper left quarter white.
bytes jpeg(int width, int height) {
  std::vector<unsigned char> grey;
  for (int y = 0; y < height; ++y)
    for (int x = 0; x < width; ++x) grey.push_back(x < width / 2 && y < height / 2 ? 255 : 0);
  const std::unique_ptr<void, decltype(&tjDestroy)> encoder(tjInitCompress(), tjDestroy);
  bytes file(tjBufSize(width, height, TJSAMP_GRAY), '\0');
  auto* to = reinterpret_cast<unsigned char*>(file.data());
  unsigned long size = 0;
  REQUIRE(tjCompress2(encoder.get(), grey.data(), width, 0, height, TJPF_GRAY, &to, &size, TJSAMP_GRAY, 90,
                      TJFLAG_NOREALLOC) == 0);
  return file.substr(0, size);
}

bytes with_orientation(bytes file, char orientation, bool big_endian) {
  const auto tiff = big_endian ? "MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0"s + orientation + "\0\0"s
                               : "II*\0\x08\0\0\0\x01\0\x12\x01\x03\0\x01\0\0\0"s + orientation + "\0\0\0"s;
  return file.insert(2, "\xff\xe1\0\x22"s + "Exif\0\0"s + tiff + "\0\0\0\0"s);
}

using pixel = std::array<std::uint8_t, 4>;

bytes big_endian(std::size_t number, int size_bytes) {
  bytes written;
  while (size_bytes-- > 0) written += static_cast<char>(number >> (8 * size_bytes));
  return written;
}

/// 8 by 8 pixels of one colour.
bytes plain_jpeg(pixel colour, int format) {
  const std::vector<pixel> pixels(64, colour);
  const std::unique_ptr<void, decltype(&tjDestroy)> encoder(tjInitCompress(), tjDestroy);
  bytes file(2 * tjBufSize(8, 8, TJSAMP_444), '\0');
  auto* to = reinterpret_cast<unsigned char*>(file.data());
  unsigned long size = 0;
  REQUIRE(tjCompress2(encoder.get(), pixels[0].data(), 8, 0, 8, format, &to, &size, TJSAMP_444, 100,
                      TJFLAG_NOREALLOC) == 0);
  return file.substr(0, size);
}

/// 2 by 1 pixels of one colour, with more chunks after the header.
bytes plain_png(pixel colour, const std::vector<std::pair<bytes, bytes>>& chunks) {
  const std::array pixels{colour, colour};
  png_image png{.version = PNG_IMAGE_VERSION, .width = 2, .height = 1, .format = PNG_FORMAT_RGBA};
  bytes file(1'000, '\0');
  auto size = file.size();
  REQUIRE(png_image_write_to_memory(&png, file.data(), &size, 0, pixels.data(), 0, nullptr));
  file.resize(size);
  file.erase(file.find("sRGB") - 4, 13);
  for (const auto& [type, data] : chunks) {
    const auto body = type + data;
    const auto checksum = crc32(0, reinterpret_cast<const Bytef*>(body.data()), static_cast<uInt>(body.size()));
    file.insert(33, big_endian(data.size(), 4) + body + big_endian(checksum, 4));
  }
  return file;
}

/// With the primaries and the gamma of Adobe RGB (1998).
bytes adobe_rgb_profile() {
  const cmsCIExyY white{0.3127, 0.329, 1};
  const cmsCIExyYTRIPLE primaries{{0.64, 0.33, 1}, {0.21, 0.71, 1}, {0.15, 0.06, 1}};
  auto* const gamma = cmsBuildGamma(nullptr, 2.2);
  const std::array curves{gamma, gamma, gamma};
  auto* const profile = cmsCreateRGBProfile(&white, &primaries, curves.data());
  bytes saved(10'000, '\0');
  auto size = static_cast<cmsUInt32Number>(saved.size());
  CHECK(cmsSaveProfileToMem(profile, saved.data(), &size));
  cmsCloseProfile(profile);
  cmsFreeToneCurve(gamma);
  return saved.substr(0, size);
}

bool has_colour(const bytes& file, pixel expected) {
  const auto read = read_image(file, 1'000);
  return read && std::equal(expected.begin(), expected.end(), read->rgba.begin(),
                            [](int a, int b) { return std::abs(a - b) <= 3; });
}

}  // namespace

TEST_CASE("picture: deviations of a JPEG that lose no pixels are tolerated, and do not hide missing ones") {
  const auto file = jpeg(64, 64);
  const auto scan = file.find("\xff\xda");
  auto odd_scan_header = file, stray_bytes = file;
  odd_scan_header[scan + 8] = 0;  // the last coefficient, which is 63 in a baseline file
  stray_bytes.insert(scan, "ab");
  for (const auto& odd : {odd_scan_header, stray_bytes, file.substr(0, file.size() - 2)}) {
    const auto read = read_image(odd, 10'000);
    CHECK((read && read->rgba == read_image(file, 10'000)->rgba));
    CHECK_FALSE(read_image(odd.substr(0, scan + (odd.size() - scan) / 2) + "\xff\xd9", 10'000));
  }
}

TEST_CASE("picture: CMYK and colour profiles are converted to sRGB") {
  CHECK(has_colour(plain_jpeg({255, 51, 51, 200}, TJPF_CMYK), {200, 40, 40, 255}));

  const auto profile = adobe_rgb_profile();
  const auto with_profile = [](bytes file, const bytes& data) {
    return file.insert(2, "\xff\xe2" + big_endian(data.size() + 16, 2) + "ICC_PROFILE\0\1\1"s + data);
  };
  const auto red = plain_jpeg({172, 45, 42, 255}, TJPF_RGBA);
  CHECK(has_colour(with_profile(red, profile), {200, 40, 40, 255}));
  CHECK(has_colour(with_profile(red, profile.substr(0, 200)), {172, 45, 42, 255}));

  bytes packed(10'000, '\0');
  uLongf size = packed.size();
  REQUIRE(compress(reinterpret_cast<Bytef*>(packed.data()), &size, reinterpret_cast<const Bytef*>(profile.data()),
                   profile.size()) == Z_OK);
  CHECK(has_colour(
      plain_png({172, 45, 42, 128}, {{"iCCP", "p\0\0"s + packed.substr(0, size)}, {"gAMA", big_endian(100'000, 4)}}),
      {200, 40, 40, 128}));

  auto webp = sizes_of(*read_image(red, 1'000))->back().webp;
  const auto little_endian = [](std::size_t number) {
    const auto written = big_endian(number, 4);
    return bytes(written.rbegin(), written.rend());
  };
  webp.insert(12, "VP8X\x0a\0\0\0\x20\0\0\0\7\0\0\7\0\0ICCP"s + little_endian(profile.size()) + profile +
                      bytes(profile.size() % 2, '\0'));
  CHECK(has_colour(webp.replace(4, 4, little_endian(webp.size() - 8)), {200, 40, 40, 255}));
}

TEST_CASE("picture: a PNG chunk that declares a gigabyte is rejected before memory is allocated for it") {
  auto file = plain_png({0, 0, 0, 255}, {{"tEXt", "a\0b"s}});
  CHECK(read_image(file + "trailing bytes", 1'000));
  const auto read = read_image(file.replace(file.find("tEXt") - 4, 4, big_endian(1'000'000'000, 4)), 1'000);
  REQUIRE_FALSE(read);
  CHECK(read.error().message.ends_with("a chunk is longer than the rest of the file"));
}

TEST_CASE("picture: a PNG is rotated as its Exif chunk says") {
  const auto read = read_image(
      plain_png({0, 0, 0, 255}, {{"eXIf", "MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\6\0\0\0\0\0\0"s}}), 1'000);
  CHECK((read && read->width == 1 && read->height == 2));
}

TEST_CASE("picture: it is turned as its camera says") {
  // Where the white quarter comes to lie, by orientation: 0 upper left, 1 upper right, 2 lower left, 3 lower right.
  constexpr std::size_t corners[] = {0, 0, 1, 3, 2, 0, 1, 3, 2, 0};
  for (char orientation = 0; orientation < 10; ++orientation) {
    const auto read = read_image(with_orientation(jpeg(32, 16), orientation, orientation % 2), 1'000);
    REQUIRE(read);
    CHECK(read->width == (orientation >= 5 && orientation <= 8 ? 16 : 32));
    const auto corner = corners[static_cast<int>(orientation)];
    CHECK(read->rgba[4 * (corner / 2 * (read->height - 1) * read->width + corner % 2 * (read->width - 1))] > 200);
  }
}

TEST_CASE("picture: it has sizes up to its own, and up to 1600") {
  const auto sides = [](int width, int height) {
    std::vector<std::uint32_t> all;
    const auto sizes = sizes_of(*read_image(jpeg(width, height), 10'000'000));
    for (const auto& one : *sizes) {
      const auto read = read_image(one.webp, 10'000'000);
      CHECK((read && read->width == one.width && read->height == one.height));
      all.insert(all.end(), {one.width, one.height});
    }
    return all;
  };
  CHECK(sides(2000, 100) == std::vector<std::uint32_t>{160, 8, 480, 24, 960, 48, 1600, 80});
  CHECK(sides(480, 3) == std::vector<std::uint32_t>{160, 1, 480, 3});
  CHECK(sides(1, 4000) == std::vector<std::uint32_t>{1, 1600});
}

TEST_CASE("picture: what is none, is cut off, or claims too many pixels, is refused") {
  test::scenario<contract> story(make_picture(), "front");
  const auto file = with_orientation(jpeg(16, 16), 6, true);
  story.when(upload{"<svg onload='x'/>"}).rejected("picture_invalid", error_kind::invalid);
  for (std::size_t size = 1; size < file.size() - 2; ++size)
    story.when(upload{file.substr(0, size)}).rejected("picture_invalid", error_kind::invalid);
  auto huge = file;
  huge.replace(huge.find("\xff\xc0") + 5, 4, "\xf0\0\xf0\0"s);
  story.when(upload{huge}).rejected("picture_too_large", error_kind::invalid);
}

TEST_CASE("picture: a JPEG of which the decoder would make up a part is refused, with the decoder's warning") {
  auto file = jpeg(64, 64);
  REQUIRE(read_image(file, 10'000));
  const auto scan = file.find("\xff\xda");
  file.resize(scan + (file.size() - scan) / 2);
  const auto read = read_image(file + "\xff\xd9", 10'000);  // it ends as a whole one does
  REQUIRE_FALSE(read);
  CHECK(read.error().code == "picture_invalid");
  CHECK(read.error().message.find("premature end of data segment") != std::string::npos);
}

TEST_CASE("picture: the same again changes its text at most, and a removed one can come back") {
  test::scenario<contract> story(make_picture(), "front");
  story.when(describe{"A flag"}).rejected("picture_unknown", error_kind::not_found);
  story.when(upload{jpeg(16, 8), "A flag"}).when(upload{jpeg(16, 8), "A flag"}).without_effect();
  story.when(upload{jpeg(16, 8), "A sign"}).then({described{"A sign"}});
  story.when(remove{}).then({removed{}}).when(remove{}).without_effect();
  story.when(upload{jpeg(16, 8), "A sign"});
  CHECK_FALSE(story.now_held().removed);
}

TEST_CASE("picture: the smallest size that is wide enough is served, and a removed one leaves nothing") {
  test::read_model model{make_picture_view()};
  const auto served = [&](std::uint32_t width) {
    const auto file = test::ask<picture_view::picture_file>(*make_get_picture_file(model.rows),
                                                            picture_view::get_picture_file{"front", width});
    return file ? file->content : file.error().code;
  };
  model.see<contract>("picture", "front", uploaded{{{160, 80, "small"}, {400, 200, "large"}}});
  CHECK(served(160) == "small");
  for (const std::uint32_t width : {0, 161, 5'000}) CHECK(served(width) == "large");
  model.see<contract>("picture", "front", removed{});
  CHECK(served(0) == "picture_unknown");
  CHECK(model.rows->all().empty());
}

}  // namespace bv::catalogue::picture
