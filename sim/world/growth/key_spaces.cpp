// How large each key space of a node's store is, for the invariant `bounded_disk`.
#include "runtime/stored_data/log_pages.hpp"
#include "sim/world/sim_node_process.hpp"

namespace bv::sim {

std::map<std::string, std::uint64_t> node_disk::key_space_sizes() const { return memory_->key_space_sizes(); }

result<std::map<std::string, std::uint64_t>> sim_node::key_space_sizes() const {
  constexpr std::size_t entry_key_bytes = 16, record_numbers_bytes = 32;
  auto sizes = disk_.key_space_sizes();
  auto& log = *process_->store.log;
  const auto add_record = [&](const storage::record_view& record, const auto& events) -> result<void> {
    auto& size = sizes["log/records/" + std::string(runtime::type_of_record(record))];
    size += record_numbers_bytes + record.entity.size() + record.reply.size() + record.state.size();
    for (const auto& event : events) size += event.payload.size();
    return {};
  };
  for (storage::shard_id shard{0}; shard.value < around_.what.where.shards; shard = shard.next())
    for (storage::log_index after; after < log.bounds(shard).last;) {
      BV_ASSIGN(const auto page, runtime::read_page(log, shard, after, log.bounds(shard).last));
      if (page.empty()) break;
      for (const auto& batch : page) {
        sizes["log/entries"] += entry_key_bytes;
        sizes["log/bytes"] += batch.data.size();
        BV_TRY(runtime::visit_batch_records(batch.data, add_record));
      }
      after = page.back().index;
    }
  return sizes;
}

}  // namespace bv::sim
