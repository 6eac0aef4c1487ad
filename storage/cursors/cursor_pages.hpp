#pragma once

#include <cstddef>
#include <vector>

#include "storage/journal.hpp"

namespace bv::storage {

/// Implemented by a journal that can hold more cursors than memory.
class cursor_pages {
 public:
  virtual ~cursor_pages() = default;
  /// Makes all written cursors durable, and returns the first `count_max` after `after`, ordered by shard and name.
  virtual result<std::vector<stored_cursor>> sync_cursor_page(const stored_cursor& after, std::size_t count_max) = 0;
};

/// As cursor_pages::sync_cursor_page(), for any journal.
result<std::vector<stored_cursor>> sync_cursor_page(journal& log, const stored_cursor& after, std::size_t count_max);

}  // namespace bv::storage
