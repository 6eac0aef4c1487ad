#include <png.h>
#include <zint.h>

#include <bitvelocity/toolkit/rules.hpp>
#include <memory>

#include "actors/wallet/views/barcodes.hpp"

namespace bv::payments {
namespace {

using barcode_view::picture;
using barcode_view::picture_format;
using barcode_view::symbology;

using drawing = std::unique_ptr<zint_symbol, decltype(&ZBarcode_Delete)>;

/// Modules of the margin around it. A reader needs 10 beside a Code
/// 128, 4 around a QR code; an EAN-13 is drawn with what it needs.
int quiet_modules(symbology of) { return of == symbology::ean13 ? 4 : 10; }

/// Half the pixels of a module in a PNG. A receipt of 58 mm has
/// 384 dots across, and each picture fits there dot by dot.
float module_scale(symbology of) {
  switch (of) {
    case symbology::qr: return 2;
    case symbology::code128: return 1;
    case symbology::ean13: return 1.5;
  }
  return 1;
}

/// What a scanner reads from it.
std::string text_in(const barcode_view::barcode_row& of, symbology as) {
  switch (as) {
    case symbology::qr: return of.code;
    case symbology::code128: return short_barcode_text(of);
    case symbology::ean13: return of.id;
  }
  return of.code;
}

int zint_name(symbology of) {
  switch (of) {
    case symbology::qr: return BARCODE_QRCODE;
    case symbology::code128: return BARCODE_CODE128;
    case symbology::ean13: return BARCODE_EANX;
  }
  return BARCODE_QRCODE;
}

/// Rectangles and the digits below the bars; the library's own writer makes files only.
std::string to_svg(const zint_symbol& drawn) {
  const auto& all = *drawn.vector;
  const auto number = [](float value) { return std::to_string(value); };
  std::string svg = "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + number(all.width) + " " +
                    number(all.height) + "\" width=\"" + number(all.width) + "\" height=\"" + number(all.height) +
                    "\"><rect width=\"100%\" height=\"100%\" fill=\"#fff\"/><path d=\"";
  for (const auto* one = all.rectangles; one; one = one->next)
    svg += "M" + number(one->x) + " " + number(one->y) + "h" + number(one->width) + "v" + number(one->height) + "h-" +
           number(one->width) + "z";
  svg += "\"/>";
  for (const auto* one = all.strings; one; one = one->next)
    svg += "<text x=\"" + number(one->x) + "\" y=\"" + number(one->y) + "\" font-family=\"monospace\" font-size=\"" +
           number(one->fsize) + "\" text-anchor=\"" +
           (one->halign == 0   ? "middle"
            : one->halign == 1 ? "start"
                               : "end") +
           "\">" + reinterpret_cast<const char*>(one->text) + "</text>";
  return svg + "</svg>";
}

result<bytes> to_png(const zint_symbol& drawn) {
  png_image image{};
  image.version = PNG_IMAGE_VERSION;
  image.width = static_cast<png_uint_32>(drawn.bitmap_width);
  image.height = static_cast<png_uint_32>(drawn.bitmap_height);
  image.format = PNG_FORMAT_RGB;
  png_alloc_size_t size = PNG_IMAGE_PNG_SIZE_MAX(image);
  bytes file(size, '\0');
  if (!png_image_write_to_memory(&image, file.data(), &size, 0, drawn.bitmap, 0, nullptr))
    return failure(error_kind::internal, "picture_failed", std::string("cannot create the PNG: ") + image.message);
  file.resize(size);
  return file;
}

}  // namespace

result<picture> draw_barcode(const barcode_view::barcode_row& of, symbology as, picture_format format) {
  if (as == symbology::ean13 && of.once)
    return common::rejected("symbology_unfit",
                            "EAN-13 cannot hold the secret that a single-use barcode needs; use qr or code128",
                            "symbology");
  const auto text = text_in(of, as);
  if (format == picture_format::text) return picture{"text/plain", text, 0};
  const drawing drawn(ZBarcode_Create(), &ZBarcode_Delete);
  drawn->symbology = zint_name(as);
  drawn->scale = module_scale(as);
  drawn->whitespace_width = drawn->whitespace_height = quiet_modules(as);
  const auto* data = reinterpret_cast<const unsigned char*>(text.data());
  const auto size = static_cast<int>(text.size());
  const auto wrong = format == picture_format::svg ? ZBarcode_Encode_and_Buffer_Vector(drawn.get(), data, size, 0)
                                                   : ZBarcode_Encode_and_Buffer(drawn.get(), data, size, 0);
  if (wrong >= ZINT_ERROR)
    return common::rejected("symbology_unfit",
                            std::string("this barcode cannot be rendered in this symbology: ") + drawn->errtxt,
                            "symbology");
  if (format == picture_format::svg) return picture{"image/svg+xml", to_svg(*drawn), 0};
  BV_ASSIGN(auto file, to_png(*drawn));
  return picture{"image/png", std::move(file), 0};
}

}  // namespace bv::payments
