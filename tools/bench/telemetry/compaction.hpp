#pragma once

#include <string>

#include "base/result.hpp"

namespace bv::bench {

struct stored_size {
  double log_bytes, derived_bytes;
};

/// Compacts the databases of a stopped node, and returns the size of their tables and blobs.
result<stored_size> compact_data_dir(const std::string& data_dir);

}  // namespace bv::bench
