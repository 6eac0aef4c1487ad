#pragma once

#include <CLI/CLI.hpp>
#include <charconv>
#include <string>

namespace bv::tools {

/// For an option that is a number above 0. CLI11's own check names the largest number that there is.
/// `sample`: "a number of seconds, as 5".
inline CLI::Validator above_zero(std::string sample) {
  return {[sample = std::move(sample)](std::string& text) -> std::string {
            constexpr double most = 1e9;
            double number = 0;
            const auto* const end = text.data() + text.size();
            const auto read = std::from_chars(text.data(), end, number);
            if (read.ec == std::errc() && read.ptr == end && number > 0 && number <= most) return {};
            return "\"" + text + "\" is not valid; expected " + sample;
          },
          "POSITIVE"};
}

}  // namespace bv::tools
