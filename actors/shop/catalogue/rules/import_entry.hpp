#pragma once

#include <bitvelocity/toolkit/basics.hpp>

#include "actors/shop/commerce/contracts/product.hpp"

namespace bv::catalogue::product_import {

/// Checks the limits of an entry for the product that is `known`.
///
/// A table has a column for every option, attribute, currency and language of any product, and an empty cell removes
/// a value. Empty cells that would remove nothing are dropped from the entry if they make it exceed a limit.
result<void> check_entry(commerce::product::entry& entry, const commerce::product::state& known);

/// Replaces a regular expression in the message of a fault with what it means.
error in_plain_words(error fault);

}  // namespace bv::catalogue::product_import
