#pragma once

#include <boost/json/fwd.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "storage/encryption/reencrypt.hpp"
#include "tools/server/node/config/config.hpp"

/// Which files of a data directory are encrypted at rest, and with which keys.
namespace bv::tools {

/// The directory of mail files if it is inside the data directory. Otherwise empty: those files are not encrypted.
std::string encrypted_mail_folder(const node_config& config);

/// Makes the mailers of `protocol_config` encrypt the files in that directory. `cipher` may be null.
void encrypt_mail_files(const node_config& config, std::shared_ptr<const storage::file_cipher> cipher,
                        config::values& protocol_config);

/// Checks that the cipher has the key of every file that a start reads. Errors: those of storage::check_folder_key().
result<void> check_encryption_keys(const storage::store_options& on_disk);

/// All encrypted files, and the mail files that are still in clear text. Errors: those of storage::list_keyed_files().
result<std::vector<storage::keyed_file>> list_encrypted_files(const node_config& config);

struct key_usage {
  std::string id;
  /// `current`; `old`; `unused`; `missing` from the key file; or `clear`, with no ID, for files without encryption.
  std::string state;
  std::uint64_t files = 0, size_bytes = 0;
  std::string example = {};  ///< the path of one of the files
};

/// One entry for each of `key_ids`, in that order, and then for each other key that a file has.
std::vector<key_usage> usage_of_keys(const std::vector<storage::keyed_file>& files,
                                     const std::vector<std::string>& key_ids);

/// Re-encrypts the data directory with `task.cipher`, unless `only_check` is set. The caller is the running node, or
/// holds the directory's lock. Returns {"reencrypted_files", "complete", "keys": [key_usage]}.
result<boost::json::object> reencrypt_data_dir(const node_config& config, const storage::backup_task& task,
                                               bool only_check);

}  // namespace bv::tools
