#include "sim/world/disk/exact_derived.hpp"

#include <utility>

#include "base/threads/memory_only_reads.hpp"

namespace bv::sim {
namespace {

using storage::shard_id;

class exact_derived final : public storage::derived_store {
 public:
  explicit exact_derived(std::unique_ptr<storage::derived_store> behind) : behind_(std::move(behind)) {}

  void apply(shard_id shard, storage::log_index through, std::vector<storage::entity_update> updates) override {
    behind_->apply(shard, through, std::move(updates));
  }
  result<void> prune(shard_id id, std::span<const entity_key> entities, storage::log_index through) override {
    return behind_->prune(id, entities, through);
  }
  result<void> replace_snapshot(shard_id id, const entity_key& entity, const storage::snapshot& smaller) override {
    return behind_->replace_snapshot(id, entity, smaller);
  }
  result<void> drop_shard(shard_id shard) override { return behind_->drop_shard(shard); }
  result<std::optional<storage::entity_row>> find(shard_id shard, const entity_key& entity) override {
    return behind_->find(shard, entity);
  }
  result<storage::log_index> state_at(shard_id shard, const entity_key& entity) override {
    return behind_->state_at(shard, entity);
  }
  result<storage::log_index> waypoint_at(shard_id shard, const entity_key& entity, std::uint64_t version) override {
    return behind_->waypoint_at(shard, entity, version);
  }
  bool certainly_absent(shard_id shard, const entity_key& entity) override {
    const auto found = behind_->find(shard, entity);
    return found && !found->has_value();
  }
  result<std::vector<storage::due_entity>> due(shard_id shard, const storage::due_entity& after, timestamp until,
                                               std::size_t count_max) override {
    return behind_->due(shard, after, until, count_max);
  }
  result<std::vector<entity_key>> list(shard_id shard, std::string_view tenant, std::string_view type,
                                       std::string_view after_id, std::size_t count_max) override {
    return behind_->list(shard, tenant, type, after_id, count_max);
  }
  result<std::vector<entity_key>> scan(shard_id shard, std::string_view after, std::size_t count_max) override {
    return behind_->scan(shard, after, count_max);
  }
  storage::log_index through(shard_id shard) const override { return behind_->through(shard); }
  storage::log_index durable_through(shard_id shard) const override { return behind_->durable_through(shard); }
  result<void> flush() override { return behind_->flush(); }

 private:
  const std::unique_ptr<storage::derived_store> behind_;
};

class exact_table final : public storage::table {
 public:
  explicit exact_table(std::shared_ptr<storage::table> behind) : behind_(std::move(behind)) {}

  result<void> write_borrowed(std::span<const storage::borrowed_write> changes) override {
    return behind_->write_borrowed(changes);
  }
  [[nodiscard]] result<std::optional<bytes>> get(bytes_view key) const override {
    if (memory_only_reads::is_active()) return memory_only_reads::miss();
    return behind_->get(key);
  }
  [[nodiscard]] result<void> scan(bytes_view from, bytes_view until, bool reverse,
                                  const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    return behind_->scan(from, until, reverse, visit);
  }

 private:
  const std::shared_ptr<storage::table> behind_;
};

class exact_tables final : public storage::table_store {
 public:
  explicit exact_tables(std::unique_ptr<storage::table_store> behind) : behind_(std::move(behind)) {}

  result<std::shared_ptr<storage::table>> open(std::string_view name) override {
    BV_ASSIGN(auto opened, behind_->open(name));
    return std::make_shared<exact_table>(std::move(opened));
  }
  [[nodiscard]] result<std::vector<std::string>> names() const override { return behind_->names(); }
  result<void> drop(std::string_view name) override { return behind_->drop(name); }

 private:
  const std::unique_ptr<storage::table_store> behind_;
};

}  // namespace

std::unique_ptr<storage::table_store> make_exact_tables(std::unique_ptr<storage::table_store> behind) {
  return std::make_unique<exact_tables>(std::move(behind));
}

std::unique_ptr<storage::derived_store> make_exact_derived(std::unique_ptr<storage::derived_store> behind) {
  return std::make_unique<exact_derived>(std::move(behind));
}

}  // namespace bv::sim
