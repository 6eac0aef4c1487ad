#pragma once

#include "base/config/table.hpp"
#include "protocols/notifications/domain/contracts/letter_parts.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/settings.hpp"

namespace bv::notifications {

/// The name under which a decision looks up the address of a letter with `toMerchant`. An application supplies it; no
/// read model can have this name.
inline constexpr std::string_view merchant_address = "merchant address";

/// `[letters]`
config::table letters_table();
result<runtime::settings> letters_rows(const config::values& all);
letter_settings settings_in(const runtime::context& about);

}  // namespace bv::notifications
