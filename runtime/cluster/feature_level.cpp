#include "runtime/cluster/features.hpp"

namespace bv::runtime {

std::uint32_t own_feature_level() { return 7; }

}  // namespace bv::runtime
