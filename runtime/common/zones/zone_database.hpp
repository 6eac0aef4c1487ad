#pragma once

#include <memory>
#include <string_view>

#include "runtime/common/zones/zone_file.hpp"

namespace bv::common {

/// The zone from the system's database, or else from ICU's; null if neither has it. Each zone is read once, so the
/// result is constant while the process runs. Threads: any.
std::shared_ptr<const zone_rules> rules_of_zone(std::string_view name);

}  // namespace bv::common
