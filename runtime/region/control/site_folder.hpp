#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "storage/store.hpp"

namespace bv::runtime {
class durable_cell;
}

namespace bv::runtime::region {

/// The data directory of a node in a region. Every call blocks, and its effect is durable when it returns. Removing
/// what does not exist succeeds. Threads: any, one call at a time.
class site_folder {
 public:
  virtual ~site_folder() = default;

  /// `region/NAME`, where `name` is [a-z_]+. The same object for the same name, which lives as long as the folder.
  virtual durable_cell& cell(std::string_view name) = 0;

  /// Opens or creates the main store without catching up (store_options::catches_up). Only while no node runs. The
  /// caller closes it.
  virtual result<storage::store> open_main() = 0;
  /// Removes the main store's derived data, so that the next start rebuilds it. Only while the store is closed.
  virtual result<void> remove_derived() = 0;
  /// Moves the main log to `region/NAME`, and removes the derived data. Does not move it again if that exists. Only
  /// while the store is closed.
  virtual result<void> set_log_aside(std::string_view name) = 0;

  /// Opens or creates the store with one shard in `region/local/`. It catches up unless it is `replicated`.
  virtual result<storage::store> open_local(bool replicated) = 0;
  /// Only while that store is closed.
  virtual result<void> remove_local() = 0;

  /// Replaces `region/NAME` atomically with the chunks that `next` returns, up to the first empty one. Returns the path
  /// that an operator is shown.
  virtual result<std::string> write_export(std::string_view name, const std::function<result<bytes>()>& next) = 0;
};

}  // namespace bv::runtime::region
