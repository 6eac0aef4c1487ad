#include "tools/server/node/data_folder/contract_rollback.hpp"

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "base/schema/cluster/meanings.hpp"
#include "protocols/cluster/certificates/whole_file.hpp"
#include "storage/backup/files.hpp"
#include "storage/coding.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/log_rules.hpp"
#include "storage/replay.hpp"
#include "tools/server/node/data_folder/stored_contracts.hpp"

namespace bv::tools {
namespace {

/// Layout: the contracts with a length prefix, then one varint per shard: its last batch under those contracts.
constexpr const char* previous_contracts_file = "contracts.previous";
constexpr const char* unused_contracts_file = "contracts.unused";

result<void> replace_contracts_file(const std::string& data_dir, const char* name, std::string_view content) {
  return cluster::write_whole_file(data_dir + "/" + name, content, 0644, cluster::existing::replace);
}

std::string earlier_contracts_file(std::size_t number) { return "contracts.earlier." + std::to_string(number); }

std::size_t count_earlier_contracts(const std::string& data_dir) {
  std::error_code ignored;
  std::size_t count = 0;
  while (std::filesystem::exists(data_dir + "/" + earlier_contracts_file(count + 1), ignored)) ++count;
  return count;
}

/// Which of an aggregate's stored data other contracts describe completely.
struct described_parts {
  bool state = false;
  std::vector<bool> events;  ///< by ordinal
};
using described_types = std::map<std::string, described_parts, std::less<>>;

/// Has an entry for each aggregate of `writer`.
described_types described_by(schema::told::meanings reader, schema::told::meanings writer) {
  const auto read = std::exchange(reader.aggregates, {}), written = std::exchange(writer.aggregates, {});
  const auto describes = [&](std::uint32_t read_shape, std::uint32_t written_shape) {
    reader.aggregates = {{.name = {}, .event = 0, .state = read_shape}};
    writer.aggregates = {{.name = {}, .event = 0, .state = written_shape}};
    const auto change = schema::compare(writer, reader);
    return change.keeps_all() && change.renamed.empty();
  };
  described_types types;
  for (const auto& type : written) {
    auto& parts = types[type.name];
    const auto known = std::ranges::find(read, type.name, &schema::told::aggregate::name);
    if (known == read.end()) continue;
    parts.state = describes(known->state, type.state);
    const auto& read_events = reader.shapes.at(known->event - 1).members;
    const auto& written_events = writer.shapes.at(type.event - 1).members;
    for (std::size_t i = 0; i < std::min(read_events.size(), written_events.size()); ++i)
      parts.events.push_back(read_events[i].name == written_events[i].name &&
                             describes(read_events[i].shape, written_events[i].shape));
  }
  return types;
}

bool describes_record(const described_types& types, std::string_view type, const storage::record_view& record,
                      std::span<const storage::event_view> events) {
  if (events.empty() && record.state.empty()) return true;
  const auto found = types.find(type);
  if (found == types.end()) return false;
  const auto& parts = found->second;
  return (record.state.empty() || parts.state) && std::ranges::all_of(events, [&](const auto& event) {
           return event.ordinal < parts.events.size() && parts.events[event.ordinal];
         });
}

/// `ends`: the rest of the previous contracts' file.
result<bool> describes_log_since(const described_types& types, storage::decoder ends, storage::journal& log,
                                 std::uint16_t shards) {
  std::uint64_t read_bytes = 0;
  for (std::uint16_t number = 0; number < shards; ++number) {
    const storage::shard_id shard{number};
    auto next = storage::log_index{ends.varint()}.next();
    if (!ends.ok || !log.bounds(shard).sound || !storage::holds_shard(log, shard).value_or(false)) return false;
    while (next <= log.bounds(shard).last) {
      BV_ASSIGN(const auto page, log.read(shard, next, storage::log_page_size_bytes));
      bool described = !page.empty();
      for (const auto& batch : page) {
        BV_TRY(storage::for_each_update(
            shard, batch.index, batch.data, [&](const auto& record, auto events, const auto& update) {
              described = described && describes_record(types, update.entity.type(), record, events);
            }));
        read_bytes += batch.data.size();
      }
      if (!described || read_bytes > rollback_log_bytes_max) return false;
      next = page.back().index.next();
    }
  }
  return true;
}

bool snapshots_fit(const std::string& data_dir, const schema::told::meanings& stored,
                   const schema::told::meanings& now) {
  const auto unused = meanings_in_text(contracts_text(data_dir, unused_contracts_file), unused_contracts_file);
  if (!unused || !*unused) return unused.has_value();
  // An aggregate that is not in `stored` has no events, so it has no snapshots.
  auto by_stored = described_by(stored, **unused), by_now = described_by(now, **unused);
  return std::ranges::all_of(stored.aggregates,
                             [&](const auto& type) { return by_stored[type.name].state || by_now[type.name].state; });
}

}  // namespace

result<void> adopt_contracts(const std::vector<const schema::aggregate_contract*>& now, bool has_log,
                             storage::store_options options, storage::store& store) {
  const auto& data_dir = options.folder;
  const auto previous = has_log ? contracts_text(data_dir) : std::string();
  BV_ASSIGN(const auto stored, meanings_in_text(previous, data_dir + "/" + contracts_file));
  const auto running = schema::meanings_of(now);
  // keep_contracts() reports contracts that do not fit.
  if (const auto change = schema::compare(stored.value_or(running), running); stored && change.keeps_all()) {
    if (!change.added.empty() || !change.renamed.empty()) {
      bytes content;
      storage::put_prefixed(content, previous);
      // Not the end of the log: in a cluster, uncommitted batches may still be replaced.
      for (std::uint16_t shard = 0; shard < options.shards; ++shard)
        storage::put_varint(content, store.derived->through(storage::shard_id{shard}).value);
      BV_TRY(replace_contracts_file(data_dir, previous_contracts_file, content));
    }
    if (!snapshots_fit(data_dir, *stored, running)) {
      BV_TRY(store.close());
      options.rebuild_reason = "its snapshots may have state fields that were rolled back";
      BV_ASSIGN(store, storage::open_rocks_store(options));
    }
  }
  BV_TRY(keep_contracts(data_dir, now, has_log));
  cluster::remove_for_good(data_dir + "/" + unused_contracts_file);
  return {};
}

bool has_unsettled_contracts(const std::string& data_dir) {
  std::error_code ignored;
  return std::filesystem::exists(data_dir + "/" + previous_contracts_file, ignored);
}

result<void> settle_contracts(const std::string& data_dir, storage::journal& log, std::uint16_t shards) {
  if (!has_unsettled_contracts(data_dir)) return {};
  const auto current = contracts_text(data_dir), previous_path = data_dir + "/" + previous_contracts_file;
  for (auto earlier = count_earlier_contracts(data_dir);; --earlier) {
    const auto content = contracts_text(data_dir, previous_contracts_file), newer = contracts_text(data_dir);
    storage::decoder fields(content);
    const std::string previous(fields.prefixed());
    // If anything cannot be read, the newer contracts stay, which is always safe.
    const auto reader = meanings_in_text(previous, previous_contracts_file).value_or(std::nullopt);
    const auto writer = meanings_in_text(newer, contracts_file).value_or(std::nullopt);
    if (!reader || !writer || previous == newer) break;
    if (!describes_log_since(described_by(*reader, *writer), fields, log, shards).value_or(false))
      return storage::rename_durably(previous_path, data_dir + "/" + earlier_contracts_file(earlier + 1));
    BV_TRY(replace_contracts_file(data_dir, unused_contracts_file, current));
    BV_TRY(replace_contracts_file(data_dir, contracts_file, previous));
    if (earlier == 0) break;
    cluster::remove_for_good(previous_path);
    BV_TRY(storage::rename_durably(data_dir + "/" + earlier_contracts_file(earlier), previous_path));
  }
  cluster::remove_for_good(previous_path);
  return {};
}

std::vector<storage::small_file> contract_files_for_backup(const std::string& data_dir) {
  std::vector<storage::small_file> files;
  const auto add = [&](const std::string& name) {
    if (auto text = contracts_text(data_dir, name.c_str()); !text.empty()) files.push_back({name, std::move(text)});
  };
  for (std::size_t number = 1, count = count_earlier_contracts(data_dir); number <= count; ++number)
    add(earlier_contracts_file(number));
  add(previous_contracts_file);
  if (!files.empty()) files.back().name = previous_contracts_file;
  add(contracts_file);
  return files;
}

}  // namespace bv::tools
