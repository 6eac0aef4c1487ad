// Which texts are accepted as a reaction.
#pragma once

#include <optional>
#include <string>

namespace bv::chat {

/// The text without U+FE0F, which only selects a style, or nothing if it is not one emoji.
std::optional<std::string> normalized_emoji(std::string text);

}  // namespace bv::chat
