#pragma once

#include <optional>
#include <string>
#include <utility>

#include "runtime/log/projection.hpp"

namespace bv::runtime {

/// For a Lua or remote read model whose keys have the ID of an entity of `type` as their first part. Such a key begins
/// with the tenant, a slash, `t`, the ID, and the bytes 0 and 1.
inline per_shard_rows keyed_by_first_part(std::string type) {
  return {.owner_of = [type = std::move(type)](bytes_view key) -> std::optional<row_owner> {
    const auto slash = key.find('/'), end = key.find(bytes_view("\0\1", 2));
    if (slash == bytes_view::npos || end == bytes_view::npos || end < slash || key[slash + 1] != 't')
      return std::nullopt;
    return row_owner{std::string(type).append("/").append(key.substr(slash + 2, end - slash - 2)), end + 2};
  }};
}

}  // namespace bv::runtime
