#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/result.hpp"
#include "base/time.hpp"
#include "storage/file_cipher.hpp"

namespace bv::storage {

struct loss_options {
  std::string data_dir;
  std::shared_ptr<const file_cipher> cipher = {};
  timestamp now = {};
  bool detaches = false;  ///< the directory leaves its cluster and its region
};

struct remaining_log {
  std::uint64_t events = 0;
  timestamp last_write = {};
  std::string set_aside = {};  ///< the directory with the files that were changed or removed, as they were before
};

/// Turns the directory of a stopped node into a restored one that ends before the first lost write, with a new restore
/// epoch. After an interruption, the directory does not open until a later call has succeeded.
/// Errors: `data_dir_unknown`, `data_dir_locked`, `detach_required`, `nothing_lost`;
/// `journal_corrupt` if the rest is unusable.
result<remaining_log> accept_loss(const loss_options& options);

}  // namespace bv::storage
