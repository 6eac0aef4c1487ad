#pragma once

#include <rocksdb/file_system.h>

#include <memory>

#include "storage/file_cipher.hpp"

namespace bv::storage {

/// `target` with the content of every file encrypted; RocksDB sees content only.
std::shared_ptr<rocksdb::FileSystem> make_encrypted_files(std::shared_ptr<rocksdb::FileSystem> target,
                                                          std::shared_ptr<const file_cipher> cipher);

}  // namespace bv::storage
