// Thinning bounds the cursor history (storage/backup/cursors.hpp).
//
// Time is divided into periods that grow with their age. The entries of one subscription, shard and period become one
// entry with the latest interval and the smallest value. A restore takes the smallest value from its time on, so it
// then sets the cursor back by up to one period more, and never less. The format is that of an unthinned history.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "base/time.hpp"
#include "storage/journal.hpp"

namespace bv::storage {

/// The length of the period of an entry with that age: a power of two of seconds, so that periods nest.
///
/// | age              | period, at most                                               | with a `way_back` of a day |
/// |------------------|---------------------------------------------------------------|----------------------------|
/// | up to 10 minutes | 1 s, unless `way_back` is shorter                             | 1 s                        |
/// | up to `way_back` | 1/4096 of `way_back`, or 1 s                                  | 16 s                       |
/// | more             | that times the square of age/`way_back`, and at most the age  | 17 minutes after a week    |
///
/// No period exceeds 4.6 hours. A busy subscription therefore keeps fewer than 26,000 entries per shard, and at most six
/// more for each day.
duration history_period(duration age, duration way_back);

/// Goes through a journal's cursors in pages. Writers may run meanwhile. Threads: one at a time; blocks on the disk.
class history_thinner {
 public:
  /// The journal must outlive it.
  history_thinner(journal& log, duration way_back, std::size_t page_size = 8192)
      : log_(log), way_back_(way_back), page_size_(page_size) {}

  /// Thins one page. False when the pass has ended and its changes are durable; the next call begins another.
  result<bool> step(timestamp now);

 private:
  /// The entry that stands for a period so far.
  struct kept_entry {
    std::pair<std::int64_t, std::int64_t> period;  ///< its length and its number
    std::int64_t interval = 0;
    event_offset value;
  };

  /// Returns whether it has changed the journal.
  bool add(const stored_cursor& cursor, timestamp now);

  journal& log_;
  const duration way_back_;
  const std::size_t page_size_;
  stored_cursor last_;                      ///< of the previous page
  std::map<std::string, kept_entry> kept_;  ///< by subscription, in the shard of `last_`
};

}  // namespace bv::storage
