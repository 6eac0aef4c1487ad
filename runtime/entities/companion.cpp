#include "runtime/entities/companion.hpp"

namespace bv::runtime {

process_phase aggregate_type::phase(const entity_state&) const { return process_phase::ended; }

std::unique_ptr<companion> aggregate_type::make_companion(const entity_key&, companion_services&) const {
  return nullptr;
}

}  // namespace bv::runtime
