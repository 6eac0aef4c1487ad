#pragma once

#include "actors/domains/notifications/contracts/letter_parts.hpp"
#include "actors/runtime/entities/aggregate.hpp"
#include "actors/runtime/settings.hpp"
#include "base/config/table.hpp"

namespace bv::notifications {

/// `[letters]`
config::table letters_table();
result<runtime::settings> letters_rows(const config::values& all);
letter_settings settings_in(const runtime::context& about);

}  // namespace bv::notifications
