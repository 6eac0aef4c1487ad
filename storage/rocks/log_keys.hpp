#pragma once

#include <string_view>

#include "storage/coding.hpp"
#include "storage/types.hpp"

/// Keys of the journal's database; what lies under them: the head of log_db.cpp.
namespace bv::storage {

inline bytes batch_key(shard_id shard, log_index index) {
  bytes key;
  put_key16(key, shard.value);
  put_key64(key, index.value);
  return key;
}

inline log_index index_in_key(bytes_view key) {
  decoder in(key);
  in.key16();
  return log_index{in.key64()};
}

/// No batch has this index or a later one. In shard 0, it holds the mark of data format 2.
inline constexpr log_index format_mark_index{~std::uint64_t{0} - 1};

inline bytes meta_key(char kind, shard_id shard, std::string_view name = {}) {
  bytes key(1, kind);
  put_key16(key, shard.value);
  key.append(name);
  return key;
}

}  // namespace bv::storage
