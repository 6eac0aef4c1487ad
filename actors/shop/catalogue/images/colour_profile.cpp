#include "actors/shop/catalogue/images/colour_profile.hpp"

#include <lcms2.h>

namespace bv::catalogue {
namespace {

using icc_profile = std::unique_ptr<void, decltype(&cmsCloseProfile)>;

cmsUInt32Number pixel_format_of(colour_model model) {
  constexpr cmsUInt32Number grey_of_four_bytes = COLORSPACE_SH(PT_GRAY) | CHANNELS_SH(1) | EXTRA_SH(3) | BYTES_SH(1);
  return model == colour_model::grey ? grey_of_four_bytes : model == colour_model::rgb ? TYPE_RGBA_8 : TYPE_CMYK_8_REV;
}

}  // namespace

/// Each conversion has a context of its own, so that threads share nothing.
struct srgb_conversion::handles {
  std::unique_ptr<std::remove_pointer_t<cmsContext>, decltype(&cmsDeleteContext)> context{nullptr, cmsDeleteContext};
  std::unique_ptr<void, decltype(&cmsDeleteTransform)> transform{nullptr, cmsDeleteTransform};
};

srgb_conversion::srgb_conversion(bytes_view profile, colour_model model)
    : handles_(std::make_unique<handles>()), model_(model) {
  if (profile.empty() || profile.size() > profile_size_bytes_max) return;
  handles_->context.reset(cmsCreateContext(nullptr, nullptr));
  auto* const context = handles_->context.get();
  const icc_profile source(
      cmsOpenProfileFromMemTHR(context, profile.data(), static_cast<cmsUInt32Number>(profile.size())), cmsCloseProfile);
  const icc_profile target(cmsCreate_sRGBProfileTHR(context), cmsCloseProfile);
  if (!source || !target) return;
  // The three colour channels of a grey picture are equal, so an RGB profile applies to it as well.
  if (model == colour_model::grey && cmsGetColorSpace(source.get()) == cmsSigRgbData) model = colour_model::rgb;
  handles_->transform.reset(cmsCreateTransformTHR(context, source.get(), pixel_format_of(model), target.get(),
                                                  TYPE_RGBA_8, INTENT_PERCEPTUAL, 0));
}

srgb_conversion::~srgb_conversion() = default;

bool srgb_conversion::has_profile() const { return handles_->transform != nullptr; }

void srgb_conversion::apply(std::span<std::uint8_t> pixels) const {
  constexpr std::size_t channels = 4;
  constexpr unsigned full = 255;
  // The fourth byte is not written, which keeps alpha.
  if (has_profile())
    cmsDoTransform(handles_->transform.get(), pixels.data(), pixels.data(),
                   static_cast<cmsUInt32Number>(pixels.size() / channels));
  if (model_ != colour_model::inverted_cmyk) return;
  const bool needs_formula = !has_profile();
  for (std::size_t at = 0; at < pixels.size(); at += channels) {
    for (std::size_t channel = 0; needs_formula && channel < 3; ++channel)
      pixels[at + channel] = static_cast<std::uint8_t>((pixels[at + channel] * pixels[at + 3] + full / 2) / full);
    pixels[at + 3] = full;
  }
}

}  // namespace bv::catalogue
