#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "protocols/identity/contracts/audit.hpp"

namespace bv::identity::audit {

inline constexpr std::string_view trail_id = "trail";

/// What a tenant's first entry follows.
std::string first_hash(std::string_view tenant);

/// SHA-256, in hex, of: the hash before, the number, the time in milliseconds, and the entry's texts in their order; each
/// as its length in decimal, a colon, and itself.
std::string next_hash(std::string_view before, std::uint64_t number, const entry& of);

}  // namespace bv::identity::audit
