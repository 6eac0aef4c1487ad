#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace bv::common {

/// How well a text in the language `offered` serves who wants `wanted`: "de" serves "de-AT", and "de-AT" better. 0: not.
std::size_t language_fit(std::string_view offered, std::string_view wanted);

/// The member `text`, which may be optional, of the translation whose `language` serves best; else `own`.
std::string translated(std::string own, const auto& translations, auto text, std::string_view language) {
  std::size_t best = 0;
  for (const auto& one : translations) {
    const auto fit = language_fit(one.language, language);
    if (fit <= best) continue;
    std::optional<std::string> said = one.*text;
    if (!said) continue;
    best = fit;
    own = *std::move(said);
  }
  return own;
}

}  // namespace bv::common
