#include "runtime/common/translated.hpp"

#include "runtime/common/text.hpp"

namespace bv::common {

std::size_t language_fit(std::string_view offered, std::string_view wanted) {
  const bool whole_parts =
      wanted.size() == offered.size() || (wanted.size() > offered.size() && wanted[offered.size()] == '-');
  return whole_parts && folded(wanted).starts_with(folded(offered)) ? offered.size() : 0;
}

}  // namespace bv::common
