#pragma once

#include <memory>
#include <string>

#include "protocols/graphql/language/document.hpp"

namespace bv::graphql {

/// So deep braces, brackets and fragments may nest, whatever the limits say: it bounds the stack.
inline constexpr std::size_t nesting_max = 64;

/// Operations and fragments (GraphQL, section 2). Faults: `syntax_error`, `too_many_tokens`, `too_deep`.
checked<std::shared_ptr<document>> parse(std::string text, std::size_t tokens_max);

}  // namespace bv::graphql
