#pragma once

#include <cstdint>
#include <string>

/// A made-up catalogue: families of four variants in 110 categories, each with two options, four attributes, and a name
/// and description of 16 words out of 5,000, of which a few are common and most are rare.
namespace bv::bench::goods {

inline constexpr std::uint64_t variants_of_family = 4;

/// So many products, as a German spreadsheet saves them.
std::string as_csv(std::uint64_t count, std::uint64_t seed);

/// The query string of the nth search: with and without words, category, filters and prices, in each order.
std::string search(std::uint64_t nth, std::uint64_t seed);

}  // namespace bv::bench::goods
