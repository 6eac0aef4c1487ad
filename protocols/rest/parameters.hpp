#pragma once

#include <cstdint>
#include <string_view>

#include "protocols/rest/environment.hpp"

/// What the endpoints that answer with pages have in common.
namespace bv::rest {

/// Error `bad_parameter`, with `name` as its context.
result<std::uint64_t> number_named(std::string_view name, std::string_view text, std::uint64_t min, std::uint64_t max);
/// The same, of the query string.
result<std::uint64_t> number_parameter(const request& asked, std::string_view name, std::uint64_t otherwise,
                                       std::uint64_t min, std::uint64_t max);
/// `?limit=`: how many items a page has at most.
result<std::uint64_t> limit_in(const request& asked);

response uncached(response answer);

}  // namespace bv::rest
