#include "tests/fuzz/catalogue_targets.hpp"

#include "actors/shop/catalogue/images/image.hpp"
#include "actors/shop/catalogue/sheets/reader.hpp"
#include "base/assert.hpp"

namespace bv::fuzz {
namespace {

/// All that is read from the file; nothing if it is unreadable.
std::optional<std::string> read_product_file(std::string_view file, std::size_t chunk_bytes) {
  namespace sheets = catalogue::sheets;
  // Without an encoding, its detection would depend on the first chunk that is not ASCII.
  const catalogue::product_import::begin settings{.encoding = "UTF-8", .time_zone = "UTC", .pictures = true};
  catalogue::product_import::place at;
  sheets::export_context context;
  std::string summary;
  for (; !file.empty(); file.remove_prefix(std::min(chunk_bytes, file.size()))) {
    const auto lines =
        sheets::read_chunk(at, file.substr(0, chunk_bytes), file.size() <= chunk_bytes, settings, context);
    if (!lines) return std::nullopt;
    for (const auto& line : *lines) {
      summary += std::to_string(line.number) + (line.fault ? line.fault->code : encode(line.row.entry));
      for (const auto& adjustment : line.adjustments) summary += encode(adjustment);
      if (!line.exported || line.fault) continue;
      // Only the length of a list may exceed a limit: a row can have any number of attributes.
      const auto valid = validate(line.row.entry);
      BV_ASSERT(valid || valid.error().message.find("elements") != std::string::npos,
                "the values of an export are adjusted to the limits of a product");
    }
  }
  return summary;
}

}  // namespace

void product_file(std::string_view input) {
  BV_ASSERT(read_product_file(input, input.size()) == read_product_file(input, 1 + input.size() / 3),
            "a file is read the same wherever its chunks end");
}

void picture_file(std::string_view input) {
  constexpr std::uint64_t pixels_max = 40'000;
  const auto image = catalogue::read_image(input, pixels_max);
  if (!image) return;
  const auto pixels = std::uint64_t{image->width} * image->height;
  BV_ASSERT(pixels > 0 && pixels <= pixels_max && image->rgba.size() == 4 * pixels, "the pixels match the size");
  BV_ASSERT(catalogue::sizes_of(*image).has_value(), "a small picture can be served");
}

}  // namespace bv::fuzz
