#pragma once

#include <memory>

#include "protocols/edge/personal/stored_data.hpp"
#include "runtime/limits.hpp"
#include "sagas/engine/domain.hpp"
#include "storage/store.hpp"
#include "tools/server/node/apps/reserved_names.hpp"

namespace bv::runtime {
class event_log;
class shard_calls;
}  // namespace bv::runtime

namespace bv::tools {

/// All that it refers to must outlive the result of make_stored_data().
struct stored_data_source {
  runtime::gateway& entities;
  storage::store& store;
  const std::vector<domain>& hosted;
  const runtime::limits& bounds;
  const std::string& data_dir;
  const runtime::event_log& log;
  runtime::shard_calls* calls;  ///< null if the node is alone
  edge::contract_book with_events;
  const reserved_names& reserved;
};

/// Error `contracts_corrupt`.
result<std::unique_ptr<edge::stored_data>> make_stored_data(const stored_data_source& source);

}  // namespace bv::tools
