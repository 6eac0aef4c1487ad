#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.hpp"

namespace bv::graphql {

/// In a document, from 1 on; line 0: nowhere.
struct place {
  std::uint32_t line = 0, column = 0;
};

/// What is wrong with a request, and where in its document.
struct fault {
  error why;
  place at = {};
};
using faults = std::vector<fault>;

template <class T>
using checked = tl::expected<T, faults>;

inline tl::unexpected<faults> refused(fault one) { return tl::unexpected<faults>(faults{std::move(one)}); }

inline fault invalid(std::string code, std::string message, place at = {}) {
  return {{error_kind::invalid, std::move(code), std::move(message)}, at};
}

/// Of a limit; `most` and `of_what` complete "at most …".
inline fault beyond(std::string code, std::size_t most, std::string_view of_what, place at = {}) {
  return {{error_kind::too_large, std::move(code), "at most " + std::to_string(most) + " " + std::string(of_what)}, at};
}

inline std::string in_quotes(std::string_view name) { return "'" + std::string(name) + "'"; }

}  // namespace bv::graphql
