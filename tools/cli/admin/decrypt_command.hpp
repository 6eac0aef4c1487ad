#pragma once

#include <string>

namespace bv::tools {

/// `bv admin decrypt`: prints a mail file or an export. `key_file` removes the encryption at rest, and
/// `access_key_file` that of the personal fields. One of them may be empty. Returns the exit code.
int run_decrypt_command(const std::string& file, const std::string& key_file, const std::string& access_key_file);

}  // namespace bv::tools
