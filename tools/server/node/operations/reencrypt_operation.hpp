#pragma once

#include <memory>

#include "protocols/admin/operation.hpp"
#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// `reencrypt`: {"check": false, "rate_mb": 50, "key": ID}, all optional. `key` is the key that the caller expects to
/// be the current one. Progress is that of `backup`, and the result is that of reencrypt_data_dir(). `cipher` is the
/// store's, or null.
/// Errors: `bad_arguments`, `data_not_encrypted`, `encryption_key_not_loaded`, and those of storage::reencrypt().
std::unique_ptr<admin::operation> make_reencrypt_operation(const node_config& config,
                                                           std::shared_ptr<const storage::file_cipher> cipher);

}  // namespace bv::tools
