#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/config/value.hpp"
#include "base/result.hpp"

namespace bv::tools {

/// Reads a variable's text as a value of that kind, or returns nothing. Commas separate the elements of a list.
std::optional<config::value> value_from_text(config::kind kind, const std::string& text);

/// Trims the elements of a list, and applies config::check_text() to every text. Error `config_value`.
result<void> tidy_texts(config::value& value);

/// For messages, such as "an integer".
std::string_view kind_name(config::kind written);

}  // namespace bv::tools
