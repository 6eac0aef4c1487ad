#pragma once

#include <string>

#include "base/bytes.hpp"
#include "base/time.hpp"

namespace bv {

/// Personal data of an entity that must outlive the erasure of its owner, such as the recipient of an invoice.
struct retained_data {
  std::string what;  ///< for the erasure's report
  timestamp until;   ///< entities with the same time share a key, so use few, such as the ends of years
  /// An idempotent command to the entity, with the personal texts as they are stored. The erasure first sends it with
  /// these texts encrypted by a key that is destroyed at `until`.
  bytes command;
};

}  // namespace bv
