#pragma once

#include "base/config/table.hpp"
#include "protocols/notifications/domain/contracts/letter_parts.hpp"
#include "runtime/entities/aggregate.hpp"
#include "runtime/settings.hpp"

namespace bv::notifications {

/// The name under which a decision looks up the address of a letter with `toMerchant`. An application supplies it; no
/// read model can have this name.
inline constexpr std::string_view merchant_address = "merchant address";
/// The same for the paths of the pages that `LinkBase` names. Without them, links are relative to the site.
inline constexpr std::string_view storefront_path = "storefront path", merchant_admin_path = "merchant admin path";

/// `[letters]`
config::table letters_table();
result<runtime::settings> letters_rows(const config::values& all);
letter_settings settings_in(const runtime::context& about);

}  // namespace bv::notifications
