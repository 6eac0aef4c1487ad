#include "actors/shop/catalogue/images/jpeg_decoder.hpp"

// Each of these needs the one before it.
// clang-format off
#include <cstdio>
#include <jpeglib.h>
#include <jerror.h>
// clang-format on

#include <algorithm>
#include <array>
#include <csetjmp>
#include <cstdlib>

namespace bv::catalogue {

/// libjpeg reports an error by a call that must not return, so each use of it runs within attempt().
struct jpeg_decoder::session {
  /// A progressive file with very many scans takes minutes to decode.
  static constexpr int scans_max = 500;

  /// `steps` must not own anything that has a destructor while it calls libjpeg.
  template <class Steps>
  bool attempt(Steps steps) {
    if (setjmp(on_error) != 0) return false;
    steps();
    return true;
  }

  static session& of(j_common_ptr common) { return *static_cast<session*>(common->client_data); }

  [[noreturn]] static void fail(j_common_ptr common) {
    common->err->format_message(common, of(common).message.data());
    std::longjmp(of(common).on_error, 1);
  }

  static void warn(j_common_ptr common, int level) {
    constexpr std::array harmless{JWRN_NOT_SEQUENTIAL, JWRN_EXTRANEOUS_DATA, JWRN_JFIF_MAJOR, JWRN_ADOBE_XFORM,
                                  JWRN_BOGUS_ICC};
    const auto code = common->err->msg_code;
    const bool is_trace = level >= 0;
    if (is_trace || std::ranges::find(harmless, code) != harmless.end()) return;
    if (code != JWRN_JPEG_EOF || !of(common).detects_missing_data) fail(common);
  }

  static void limit_scans(j_common_ptr common) {
    auto& self = of(common);
    if (self.decoder.input_scan_number <= scans_max) return;
    std::snprintf(self.message.data(), self.message.size(), "it has more than %d scans", scans_max);
    std::longjmp(self.on_error, 1);
  }

  bytes_view file;
  jpeg_decompress_struct decoder{};
  jpeg_error_mgr errors{};
  jpeg_progress_mgr progress{};
  std::jmp_buf on_error{};
  std::array<char, JMSG_LENGTH_MAX> message{};
  JOCTET* profile = nullptr;  ///< allocated by libjpeg with malloc
  unsigned profile_size_bytes = 0;
  /// Missing pixels cause a warning of their own, so the end marker may be missing.
  bool detects_missing_data = false;
};

jpeg_decoder::jpeg_decoder(bytes_view file) : session_(std::make_unique<session>()) {
  session_->file = file;
  session_->decoder.err = jpeg_std_error(&session_->errors);
  session_->decoder.client_data = session_.get();
  session_->errors.error_exit = session::fail;
  session_->errors.emit_message = session::warn;
  session_->progress.progress_monitor = session::limit_scans;
}

jpeg_decoder::~jpeg_decoder() {
  jpeg_destroy_decompress(&session_->decoder);
  std::free(session_->profile);
}

bool jpeg_decoder::read_header(header& into) {
  constexpr int exif_marker = JPEG_APP0 + 1, profile_marker = JPEG_APP0 + 2;
  constexpr unsigned marker_size_bytes_max = 0xffff;
  auto& state = *session_;
  auto& decoder = state.decoder;
  const bool read = state.attempt([&] {
    jpeg_create_decompress(&decoder);
    decoder.progress = &state.progress;
    jpeg_mem_src(&decoder, reinterpret_cast<const unsigned char*>(state.file.data()), state.file.size());
    jpeg_save_markers(&decoder, exif_marker, marker_size_bytes_max);
    jpeg_save_markers(&decoder, profile_marker, marker_size_bytes_max);
    jpeg_read_header(&decoder, TRUE);
    jpeg_read_icc_profile(&decoder, &state.profile, &state.profile_size_bytes);
    state.detects_missing_data = !jpeg_has_multiple_scans(&decoder) && !decoder.arith_code;
  });
  if (!read) return false;

  const bool is_cmyk = decoder.jpeg_color_space == JCS_CMYK || decoder.jpeg_color_space == JCS_YCCK;
  decoder.out_color_space = is_cmyk ? JCS_CMYK : JCS_EXT_RGBA;
  into.width = decoder.image_width;
  into.height = decoder.image_height;
  into.model = is_cmyk                       ? colour_model::inverted_cmyk
               : decoder.num_components == 1 ? colour_model::grey
                                             : colour_model::rgb;
  if (state.profile) into.profile.assign(reinterpret_cast<const char*>(state.profile), state.profile_size_bytes);
  constexpr std::string_view exif_prefix("Exif\0\0", 6);
  for (const auto* marker = decoder.marker_list; marker && into.exif.empty(); marker = marker->next) {
    const bytes_view data(reinterpret_cast<const char*>(marker->data), marker->data_length);
    if (marker->marker == exif_marker && data.starts_with(exif_prefix)) into.exif = data.substr(exif_prefix.size());
  }
  return true;
}

bool jpeg_decoder::read_pixels(std::span<std::uint8_t> pixels) {
  auto& decoder = session_->decoder;
  return session_->attempt([&] {
    jpeg_start_decompress(&decoder);
    const auto row_size_bytes = pixels.size() / decoder.output_height;
    while (decoder.output_scanline < decoder.output_height) {
      auto* row = &pixels[decoder.output_scanline * row_size_bytes];
      jpeg_read_scanlines(&decoder, &row, 1);
    }
  });
}

std::string jpeg_decoder::problem() const { return session_->message.data(); }

}  // namespace bv::catalogue
