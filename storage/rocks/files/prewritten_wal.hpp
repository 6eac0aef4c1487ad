#pragma once

#include <rocksdb/file_system.h>

#include <cstddef>
#include <memory>

namespace bv::storage {

/// A prewritten file ends at a multiple of this, also if the process was killed while it wrote the zeros.
inline constexpr std::size_t prewritten_page_bytes = 4096;

/// `target`, which is the machine's file system, with zeros written ahead of the end of the newest write-ahead log. It
/// serves one database.
std::shared_ptr<rocksdb::FileSystem> make_prewritten_wal(std::shared_ptr<rocksdb::FileSystem> target);

}  // namespace bv::storage
