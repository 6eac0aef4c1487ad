#pragma once

#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::cluster {

enum class existing { refuse, replace };

/// Writes a file so that it is there whole or not at all, also after a power cut. `mode`
/// as for chmod. Errors, with the file as context: `file_exists`, `write_failed`.
result<void> write_whole_file(const std::string& file, std::string_view text, unsigned mode, existing when);

/// Removes a file so that a power cut does not bring it back. One that is not there is fine.
void remove_for_good(const std::string& file);

}  // namespace bv::cluster
