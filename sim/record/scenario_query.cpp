#include "sim/record/scenario_query.hpp"

#include <limits>
#include <utility>

#include "runtime/partial/shard_read.hpp"
#include "runtime/shard_of.hpp"
#include "sagas/engine/timeline/call_json.hpp"
#include "sim/record/record_run.hpp"

namespace bv::sim {

inline auto call_fields(recorded_event& event) {
  return std::tie(event.version, event.at, event.payload, event.command_id.high, event.command_id.low);
}
inline auto call_fields(recorded_state& state) { return std::tie(state.version, state.state); }

namespace {

/// The reads of a store source, each on a node that holds the entity's shard.
struct replica_reads {
  replica_reads(storage::store& store, const runtime::event_log& log, runtime::shard_calls* calls)
      : replica_reads(log, calls, [&store, &log](const entity_key& entity) {
          return make_store_source(store, log.shard_count(), {std::string(entity.tenant()), {}});
        }) {}

  replica_reads(const runtime::event_log& log, runtime::shard_calls* calls,
                const std::function<std::unique_ptr<journal_source>(const entity_key&)>& open)
      : version(log, calls, "scenario/version",
                [open](storage::shard_id, const entity_key& entity) { return open(entity)->version_of(entity); }),
        events(log, calls, "scenario/events",
               [open](storage::shard_id, const auto& request) {
                 const auto& [entity, after, through] = request;
                 return open(entity)->between(entity, after, through);
               }),
        state(log, calls, "scenario/state",
              [open](storage::shard_id, const entity_key& entity) { return open(entity)->known_state(entity); }) {}

  runtime::shard_read<entity_key, std::uint64_t> version;
  runtime::shard_read<std::tuple<entity_key, std::uint64_t, std::uint64_t>, std::vector<recorded_event>> events;
  runtime::shard_read<entity_key, std::optional<recorded_state>> state;
};

class cluster_source final : public journal_source {
 public:
  cluster_source(const replica_reads& reads, storage::store& store, std::uint16_t shards, store_reader reader)
      : reads_(reads), store_(store), shards_(shards), reader_(std::move(reader)) {}

  result<std::uint64_t> version_of(const entity_key& entity) override {
    BV_ASSIGN(const auto key, readable_key(entity));
    return reads_.version(runtime::shard_of(key, shards_), key);
  }
  result<std::vector<recorded_event>> history(const entity_key& entity, std::uint64_t after_version) override {
    return between(entity, after_version, std::numeric_limits<std::uint64_t>::max());
  }
  result<std::vector<recorded_event>> between(const entity_key& entity, std::uint64_t after_version,
                                              std::uint64_t through_version) override {
    BV_ASSIGN(const auto key, readable_key(entity));
    return reads_.events(runtime::shard_of(key, shards_), {key, after_version, through_version});
  }
  result<std::optional<recorded_state>> known_state(const entity_key& entity) override {
    BV_ASSIGN(const auto key, readable_key(entity));
    return reads_.state(runtime::shard_of(key, shards_), key);
  }
  /// These are only suggestions, so this node's shards suffice.
  result<std::vector<std::string>> sagas_like(const std::string& id) override {
    return make_store_source(store_, shards_, reader_)->sagas_like(id);
  }

 private:
  [[nodiscard]] result<entity_key> readable_key(const entity_key& entity) const {
    auto key = entity_key::trusted(reader_.tenant, entity.type(), entity.id());
    BV_TRY(reader_.may_read(key));
    return key;
  }

  const replica_reads& reads_;
  storage::store& store_;
  const std::uint16_t shards_;
  const store_reader reader_;
};

class scenario_query final : public runtime::query_handler {
 public:
  scenario_query(storage::store& store, const runtime::event_log& log, runtime::shard_calls* calls, domain_list hosted,
                 const sagas::definitions& known)
      : reads_(store, log, calls),
        store_(store),
        shards_(log.shard_count()),
        hosted_(std::move(hosted)),
        known_(known) {}

  const schema::query_contract& contract() const override {
    return contract_of(sagas::saga_timeline::get_bv_saga_scenario{});
  }

  result<bytes> answer(bytes_view parameters, const runtime::asking& caller, std::string_view tenant) const override {
    sagas::saga_timeline::get_bv_saga_scenario query;
    BV_TRY(decode(parameters, query));
    BV_TRY(validate(query));
    cluster_source source(reads_, store_, shards_,
                          {std::string(tenant), [&](const entity_key& entity) { return caller.check_read(entity); }});
    const auto may_read_query = [&](const schema::query_contract& read) {
      return sagas::check_query_scope(read, caller);
    };
    BV_ASSIGN(const auto file, record_scenario(source, query.id, {hosted_, known_, may_read_query}));
    return encode(file);
  }

 private:
  const replica_reads reads_;
  storage::store& store_;
  const std::uint16_t shards_;
  const domain_list hosted_;
  const sagas::definitions& known_;
};

}  // namespace

std::unique_ptr<runtime::query_handler> make_scenario_query(storage::store& store, const runtime::event_log& log,
                                                            runtime::shard_calls* calls, domain_list hosted,
                                                            const sagas::definitions& known) {
  return std::make_unique<scenario_query>(store, log, calls, std::move(hosted), known);
}

}  // namespace bv::sim
