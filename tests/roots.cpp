#include "tests/roots.hpp"

namespace bv::test {

const char* source_root() { return BV_SOURCE_ROOT; }
const char* build_root() { return BV_BUILD_ROOT; }

}  // namespace bv::test
