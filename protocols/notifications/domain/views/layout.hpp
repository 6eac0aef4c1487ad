#pragma once

#include <string>

#include "protocols/notifications/domain/contracts/letter_parts.hpp"

/// The two forms of a letter whose personal texts are opened. Whatever its texts hold stays text.
namespace bv::notifications {

std::string as_plain_text(const content& letter);
/// A whole document that loads nothing.
std::string as_html(const content& letter);

}  // namespace bv::notifications
