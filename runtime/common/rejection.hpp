#pragma once

#include <string>
#include <utility>

#include "base/result.hpp"

namespace bv::common {

// For read models, and for what the rules of several aggregates share. An aggregate's own rules have functions of these
// names from its contract, which take only the codes that it declares (base/schema/rejector.hpp).

/// The state forbids it.
inline tl::unexpected<error> rejected(std::string code, std::string message, std::string context = {}) {
  return failure(error_kind::conflict, std::move(code), std::move(message), std::move(context));
}

/// What the command is about is not there.
inline tl::unexpected<error> unknown(std::string code, std::string message, std::string context = {}) {
  return failure(error_kind::not_found, std::move(code), std::move(message), std::move(context));
}

/// The command itself can't be right, in any state.
inline tl::unexpected<error> malformed(std::string code, std::string message, std::string context = {}) {
  return failure(error_kind::invalid, std::move(code), std::move(message), std::move(context));
}

}  // namespace bv::common
