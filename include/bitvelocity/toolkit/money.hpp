// Amounts in minor units. Overflows and mixed currencies are errors.
//
// - `plus`, `minus`, `times`, `to_text`, `parse_money`
// - `amounts`: amounts in a config table
// - `find_currency`, `require_currency`: ISO 4217
// - `ten_thousand_dollars_in`: for default limits
#pragma once

#include "runtime/common/amounts.hpp"
#include "runtime/common/currency.hpp"
#include "runtime/common/money.hpp"
#include "runtime/common/round_sum.hpp"
