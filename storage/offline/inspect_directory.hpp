#pragma once

#include "storage/store.hpp"

namespace bv::storage {

/// The errors of check_opening() with which open_rocks_store() would fail, including those that only the content of the
/// log shows. It changes no file, and works while a node is running. `options.opener` must be set.
result<void> inspect_directory(const store_options& options);

}  // namespace bv::storage
