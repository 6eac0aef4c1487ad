#pragma once

#include <string>
#include <vector>

#include "base/config/form.hpp"
#include "runtime/common/money.hpp"

namespace bv::common {

/// Amounts in a config file, as "25.00 USD". Whether they go together is for whoever uses them.
inline config::form<std::vector<std::string>> amounts() {
  return {config::kind::list, R"(a list of amounts, each in another currency, as ["25.00 USD", "3000 JPY"])",
          [](const config::value& said) -> result<std::vector<std::string>> {
            const auto& texts = std::get<std::vector<std::string>>(said);
            for (const auto& text : texts) BV_TRY(parse_money(text));
            return texts;
          }};
}

}  // namespace bv::common
