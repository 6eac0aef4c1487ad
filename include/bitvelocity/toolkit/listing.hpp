// Sorted and paged lists over the rows of a projection.
//
// - `ascending`, `newest_first`, `read_index`, `fill_page`, `to_cursor`, `from_cursor`
// - `category_key`, `is_in_category`: hierarchical filters
#pragma once

#include "runtime/common/category.hpp"
#include "runtime/common/listing.hpp"
