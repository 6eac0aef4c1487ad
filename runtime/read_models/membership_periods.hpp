#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/bytes.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// When one principal was a member of one entity, as offsets in the entity's shard. A period includes both the joining
/// and the leaving event.
class membership_periods {
 public:
  /// Older periods are forgotten, so their events count as not readable.
  static constexpr std::size_t periods_max = 64;
  static constexpr storage::event_offset open_end{UINT64_MAX};

  /// Changes must arrive in log order, but may be repeated. False if nothing changed: the change is not newer than the
  /// last one, a member joins again, or a non-member leaves.
  bool apply(storage::event_offset offset, bool joins);

  [[nodiscard]] bool includes(storage::event_offset offset) const;
  /// The end of the period that continues after `offset`; `offset` itself if none does.
  [[nodiscard]] storage::event_offset lasts_until(storage::event_offset offset) const;
  /// The end of the last period; 0 if there is none.
  [[nodiscard]] storage::event_offset last_end() const {
    return all_.empty() ? storage::event_offset{} : all_.back().left;
  }
  [[nodiscard]] bool is_open() const { return last_end() == open_end; }

  [[nodiscard]] bytes encode() const;
  static membership_periods decode(bytes_view row);

 private:
  struct period {
    storage::event_offset joined, left;
  };
  std::vector<period> all_;  ///< oldest first
};

}  // namespace bv::runtime
