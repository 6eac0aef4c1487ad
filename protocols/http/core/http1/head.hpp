#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "protocols/http/core/message.hpp"

namespace bv::http {

/// What the connection knows about the answer that it is going to send.
struct framing {
  bool http_1_0 = false;
  bool close = false;  ///< the connection ends with this answer
  std::string_view date;
};

/// Appends status line and fields, the empty line included.
void append_head(std::string& out, const response& answer, const framing& how);

}  // namespace bv::http
