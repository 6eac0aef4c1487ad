#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace bv::commerce {

/// amount × part / whole, a half rounded up. None is below 0; of a whole of 0 it is 0.
std::int64_t part_of(std::int64_t amount, std::int64_t part, std::int64_t whole);

/// Splits an amount in the ratio of the weights so that no cent is lost: what rounding down leaves goes to the largest
/// remainders. If it is at most the weights' sum, no share is above its weight. Without any weight all are 0.
std::vector<std::int64_t> shares_of(std::int64_t amount, std::span<const std::int64_t> weights);

}  // namespace bv::commerce
