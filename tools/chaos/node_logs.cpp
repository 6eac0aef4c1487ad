#include "tools/chaos/node_logs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "actors/domains.hpp"
#include "base/hash.hpp"
#include "base/schema/cluster/members.hpp"
#include "runtime/shard_rows/table_shards.hpp"
#include "runtime/shard_rows/tagged_rows.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/observe/breach.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/world/batch_records.hpp"
#include "storage/holdings/held_shards.hpp"
#include "storage/store.hpp"

namespace bv::chaos {
namespace {

constexpr std::size_t page_size_bytes = std::size_t{1} << 20;

/// A batch, to be compared.
struct batch_mark {
  std::uint64_t index = 0, hash = 0;
  std::string holds;  ///< the first of its records; empty: replication's own
  /// The nodes were told to stop only when all had it; what a cluster writes about itself goes on until the end.
  bool waited = true;
};

struct shard_copy {
  std::uint16_t node = 0;
  std::vector<batch_mark> marks;
};

std::string text_of(const sim::observed_record& one) {
  return one.entity.text() + " " + (one.events.empty() ? "refuses a command" : std::string(one.events.front().name));
}

/// All that writes records: the shop, and the cluster's own membership.
std::vector<const schema::aggregate_contract*> all_contracts() {
  static const auto hosted = all_domains();
  return sim::hosted_contracts(hosted);
}

/// What is read of one node at a time: logs may be large.
class log_reader {
 public:
  log_reader(std::uint16_t shards, bool level, const disagreement& tell)
      : shards_(shards), level_(level), contracts_(all_contracts()), tell_(tell), first_(shards) {
    logs_.copies.resize(shards);
  }

  result<void> add(const std::string& data_dir) {
    // Opened to be read: what is derived is left as the node left it.
    BV_ASSIGN(auto opened,
              storage::open_rocks_store(
                  {.folder = data_dir, .shards = shards_, .catches_up = false, .on_commit = {}, .on_note = {}}));
    for (std::uint16_t shard = 0; shard < shards_; ++shard) {
      BV_ASSIGN(const bool is_held, storage::holds_shard(*opened.log, storage::shard_id{shard}));
      if (!is_held) continue;
      std::vector<batch_mark> marks;
      BV_TRY(read(opened, storage::shard_id{shard}, marks));
      if (logs_.copies[shard]++ == 0)
        first_[shard] = {node_, std::move(marks)};
      else
        compare(shard, marks);
    }
    if (level_) BV_TRY(read_tables(opened));
    ++node_;
    return opened.close();
  }

  node_logs take() { return std::move(logs_); }

 private:
  result<void> read(storage::store& from, storage::shard_id shard, std::vector<batch_mark>& marks) {
    const auto last = from.log->bounds(shard).last;
    for (storage::log_index at{1}; at <= last;) {
      BV_ASSIGN(const auto page, from.log->read(shard, at, page_size_bytes));
      if (page.empty()) break;
      for (const auto& entry : page) {
        BV_ASSIGN(auto records, sim::batch_records(contracts_, {0, shard, entry.index, {}}, entry.data));
        const auto told = std::ranges::find_if(records, [](const auto& one) {
          return one.entity.type() != runtime::members::contract::reflection().name();
        });
        marks.push_back({entry.index.value, hash64(entry.data),
                         records.empty() ? std::string() : text_of(records.front()), told != records.end()});
        if (logs_.copies[shard.value] > 0) continue;
        // A batch is committed as one, and not before the last of it was decided.
        timestamp committed_at;
        for (const auto& one : records) committed_at = std::max(committed_at, one.decided_at);
        for (auto& one : records) {
          one.committed_at = committed_at;
          logs_.records.push_back(std::move(one));
        }
      }
      at = page.back().index.next();
    }
    return {};
  }

  void compare(std::uint16_t shard, const std::vector<batch_mark>& here) {
    const auto& there = first_[shard].marks;
    const auto owners = sim::node_name(first_[shard].node) + "'s";
    const auto say = [&](const batch_mark& one, const std::string& wrong) {
      tell_(sim::breach::replicas_agree, sim::node_name(node_) + " shard " + std::to_string(shard) + " batch " +
                                             std::to_string(one.index) + " " + wrong + ": " + one.holds);
    };
    const auto common = std::min(here.size(), there.size());
    for (std::size_t i = 0; i < common; ++i) {
      const bool same = here[i].index == there[i].index && here[i].hash == there[i].hash;
      if (!same && !(here[i].holds.empty() && there[i].holds.empty()))
        return say(here[i].holds.empty() ? there[i] : here[i], "differs from " + owners);
    }
    if (!level_) return;
    for (auto i = common; i < here.size(); ++i)
      if (here[i].waited) return say(here[i], fmt::format("is not on {} disk", owners));
    for (auto i = common; i < there.size(); ++i)
      if (there[i].waited) return say(there[i], "is not on its disk, and is on " + owners);
  }

  result<void> read_tables(storage::store& from) {
    // The runtime's own rows, which come first, are none of the read model's.
    static const bytes first_key(1, '\1'), after_last_key(1, '\xff');
    BV_ASSIGN(const auto names, from.tables->names());
    for (const auto& name : names) {
      BV_ASSIGN(const auto table, from.tables->open(name));
      sim::read_model_rows rows;
      BV_TRY(table->scan(first_key, after_last_key, false, [&](bytes_view key, bytes_view value) {
        rows.emplace(key, value);
        return true;
      }));
      BV_ASSIGN(const auto states, runtime::table_shards::load(*table, shards_));
      if (states.any(runtime::table_shards::state::ready)) {
        add_rows_by_shard(name, states, rows);
        continue;
      }
      if (node_ == 0) tables_[name] = rows;
      logs_.read_models.push_back({node_, name, std::move(rows), tables_[name]});
    }
    return {};
  }

  /// Each shard of a per-shard read model is compared with the first node that has it.
  void add_rows_by_shard(const std::string& table, const runtime::table_shards& states,
                         const sim::read_model_rows& rows) {
    std::vector<sim::read_model_rows> by_shard(shards_);
    for (const auto& [key, value] : rows) by_shard.at(runtime::split_tag(value).shard).emplace(key, value);
    for (std::size_t shard = 0; shard < shards_; ++shard) {
      if (states.of(shard) != runtime::table_shards::state::ready) continue;
      auto name = fmt::format("{} shard {}", table, shard);
      const auto& first = tables_.try_emplace(name, by_shard[shard]).first->second;
      logs_.read_models.push_back({node_, std::move(name), std::move(by_shard[shard]), first});
    }
  }

  const std::uint16_t shards_;
  const bool level_;
  const std::vector<const schema::aggregate_contract*> contracts_;
  const disagreement& tell_;
  std::uint16_t node_ = 0;
  std::vector<shard_copy> first_;  ///< by shard
  std::map<std::string, sim::read_model_rows> tables_;
  node_logs logs_;
};

}  // namespace

result<node_logs> read_node_logs(const std::vector<std::string>& data_dirs, std::uint16_t shards, bool level,
                                 const disagreement& tell) {
  log_reader reader(shards, level, tell);
  for (const auto& one : data_dirs) BV_TRY(reader.add(one));
  return reader.take();
}

}  // namespace bv::chaos
