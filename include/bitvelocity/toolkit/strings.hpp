// Splitting, validating, sorting and indexing text. <bitvelocity/text.hpp> has the common cases.
//
// - `split`, `join`
// - `nearest_name`: a suggestion for a misspelled name
// - `valid_text`, `valid_prefix`: UTF-8
// - `folded`, `caseless`, `sort_key`, `words_to_find`, `words_searched`
#pragma once

#include "base/schema/nearest.hpp"
#include "base/schema/valid_text.hpp"
#include "base/text/split.hpp"
#include "runtime/common/text.hpp"
