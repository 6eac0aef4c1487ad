#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/domains/commerce/contracts/address.hpp"
#include "base/result.hpp"

namespace bv::commerce {

/// Codes of countries, regions, post and coupons as they are compared: in capitals, narrow, without spaces around them.
std::string as_code(std::string_view typed);
/// A postal code, or the beginning of one, without the spaces and hyphens that people set as they like.
std::string bare_postal_code(std::string_view typed);

/// With its codes as they are compared. Error `address_invalid`, whose context is the field below `where`. Personal
/// fields may be sealed: only whether they are empty counts.
result<address> checked(address typed, const std::string& where);
result<destination> checked(destination typed, const std::string& where);

destination destination_of(const address& whole);

/// The lines of a label, in the order that its country's post has; the last is the country, in `language`. `plain` opens
/// personal fields.
std::vector<std::string> address_lines(const address& of, std::string_view language,
                                       const std::function<std::string(std::string_view)>& plain);

}  // namespace bv::commerce
