#include "tools/server/program/whole_program.hpp"

#include "actors/domains/domains.hpp"
#include "tools/server/program/platform.hpp"

namespace bv::tools {

const program& whole_program() {
  static const program all = platform_with(all_domains());
  return all;
}

}  // namespace bv::tools
