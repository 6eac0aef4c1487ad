#pragma once

#include <string>

#include "base/result.hpp"
#include "storage/disk.hpp"

namespace bv::storage {

/// Makes the folder and those above it, if need be, so that a power cut can't take
/// it with all that is in it: a folder's name is part of the folder above, which has
/// to be made durable by itself. `seam` may be null. Error: `data_dir_unusable`.
result<void> make_data_folder(const std::string& path, disk* seam);

}  // namespace bv::storage
