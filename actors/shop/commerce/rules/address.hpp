#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shop/commerce/contracts/address.hpp"

namespace bv::commerce {

/// Codes of countries, regions, post and coupons as they are compared: in capitals, narrow, without spaces around them.
std::string as_code(std::string_view typed);
/// A postal code, or the beginning of one, without the spaces and hyphens that people set as they like.
std::string bare_postal_code(std::string_view typed);

/// A postal prefix of a rate, as it is stored: bare, except for a space that ends a British outward code ("PA6 7").
std::string as_postal_prefix(std::string_view typed);
/// Whether the destination lies in the zone of a stored prefix. British prefixes name a whole area ("B"), district
/// ("PH1") or sector, so "PH1" does not match "PH16 5AA".
bool is_in_postal_zone(const destination& to, std::string_view prefix);

/// With its codes as they are compared. Error `address_invalid`, whose context is the field below `where`. Personal
/// fields may be sealed: only whether they are blank counts.
result<address> checked(address typed, const std::string& where);
result<destination> checked(destination typed, const std::string& where);

/// The region is its ISO 3166-2 code if the spelling is known.
destination destination_of(const address& whole);

/// The lines of a label, in the order that its country's post has; the last is the country, in `language`. `plain` opens
/// personal fields.
std::vector<std::string> address_lines(const address& of, std::string_view language,
                                       const std::function<std::string(std::string_view)>& plain);

}  // namespace bv::commerce
