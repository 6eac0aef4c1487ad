// Text in the reader's language.
//
// - `money_in`, `date_in`, `country_in`, `is_country`
// - `translated`: the best of several translations
#pragma once

#include "runtime/common/local_text.hpp"
#include "runtime/common/translated.hpp"
