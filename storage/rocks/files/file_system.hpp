#pragma once

#include <rocksdb/env.h>

#include <memory>

#include "storage/disk.hpp"
#include "storage/file_cipher.hpp"

namespace bv::storage {

/// What stands between a database and its files.
struct file_access {
  disk* seam = nullptr;                       ///< sees each create, append and sync, of what really goes to the disk
  std::shared_ptr<const file_cipher> cipher;  ///< null: all is in the clear
};

/// The machine's file system behind `with`; must outlive the database that uses it, and
/// the seam must outlive both. Null if nothing stands between: RocksDB then uses its own.
std::unique_ptr<rocksdb::Env> make_env(const file_access& with);

/// As make_env(), with a prewritten write-ahead log where that is possible. Never null.
std::shared_ptr<rocksdb::FileSystem> make_journal_files(const file_access& with);

}  // namespace bv::storage
