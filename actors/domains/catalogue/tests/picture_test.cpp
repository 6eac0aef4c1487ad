// covers: actors/domains/catalogue/images/read_image.cpp actors/domains/catalogue/images/sizes.cpp actors/domains/catalogue/views/picture_view.cpp
#include "actors/domains/catalogue/contracts/picture.hpp"

#include <turbojpeg.h>

#include "actors/domains/catalogue/images/image.hpp"
#include "actors/domains/catalogue/views/views.hpp"
#include "actors/domains/catalogue_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/actors/common/read_model.hpp"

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

}  // namespace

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
