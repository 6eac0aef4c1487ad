#pragma once

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace bv::storage {

/// Whether two replicas hold the same batch. Either may have dropped records, so only those that both hold are
/// compared. If one is a range record, the other must agree with its summary. Errors: those of batch_reader.
result<bool> is_same_batch(bytes_view first, bytes_view second);

}  // namespace bv::storage
