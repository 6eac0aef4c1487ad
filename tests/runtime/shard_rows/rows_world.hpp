// Nodes that consist of one read model each, over a shared log. Calls between them complete at once.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>

#include "base/threads/remote_rows.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/read_models/projection_track.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/shard_rows/served_shards.hpp"
#include "storage/memory_store.hpp"

namespace bv::test {

/// r/ID has an event's payload, and i/PAYLOAD/ID has the ID. The payload "shared" goes into the row `all` instead,
/// and "ignored" changes nothing.
class indexed_notes final : public runtime::projection {
 public:
  std::string name() const override { return "notes"; }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override { return {{"note"}}; }
  runtime::event_order order() const override { return runtime::event_order::per_entity; }
  std::optional<runtime::per_shard_rows> per_shard() const override {
    return runtime::per_shard_rows{
        .owner_of =
            [](bytes_view key) { return key.starts_with('r') ? runtime::owner_in_key(key, 1, "note") : std::nullopt; },
        .linked_key = [](bytes_view key, bytes_view id) { return key.starts_with('i') ? "r/" + bytes(id) : bytes(); }};
  }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    const bytes id(event.entity.id());
    if (event.payload == "ignored") return {};
    if (event.payload == "shared") return rows.put("all", id), result<void>();
    BV_ASSIGN(const auto before, rows.get("r/" + id));
    if (before) rows.remove("i/" + *before + "/" + id);
    rows.put("r/" + id, event.payload);
    rows.put("i/" + event.payload + "/" + id, id);
    return {};
  }
};

class rows_world {
 public:
  static constexpr std::uint16_t shard_count = 8;
  using row_list = std::vector<std::pair<bytes, bytes>>;

  class rows_node final : public runtime::event_log, public runtime::shard_calls {
   public:
    rows_node(rows_world& world, std::set<std::uint16_t> shards, bool is_tagged)
        : held(std::move(shards)), world_(world), is_tagged_(is_tagged) {
      served->connect([this](const auto& done) {
        catch_up();
        done({});
      });
      shards_.start(served, {});
      open();
    }

    /// As after a restart.
    void open() {
      if (track) REQUIRE(track->flush());
      const auto apply = std::bind_front(&indexed_notes::apply, &world_.rules);
      track = runtime::projection_track::open(*store_.tables, "notes.0",
                                              {world_.rules,
                                               *this,
                                               clock_,
                                               1000,
                                               apply,
                                               [](const auto&) { return false; },
                                               {},
                                               is_tagged_ ? world_.rules.per_shard() : std::nullopt})
                  .value();
      shards_.serve(*served, track->table(), track->shards());
    }
    runtime::projection_track::outcome step() {
      auto outcome = track->advance(runtime::end_of_time, 1024).value();
      if (shards_.has_changed(track->shards())) shards_.serve(*served, track->table(), track->shards());
      shards_.publish(*served, track->cursors(), track->shards(), true);
      return outcome;
    }
    void catch_up() {
      while (step().more) {
      }
    }
    [[nodiscard]] std::size_t stored_row_count() const {
      std::size_t count = 0;
      REQUIRE(track->table()->scan("\1", {}, false, [&](bytes_view, bytes_view) { return ++count > 0; }));
      return count;
    }

    std::uint16_t shard_count() const override { return rows_world::shard_count; }
    bool holds(storage::shard_id shard) const override { return held.contains(shard.value); }
    storage::event_offset end(storage::shard_id shard) const override {
      return storage::event_offset{world_.logs[shard.value].size()};
    }
    result<runtime::event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t,
                                     std::span<const runtime::event_interest>) override {
      CHECK((holds(shard) || !is_tagged_));
      const auto& log = world_.logs[shard.value];
      return runtime::event_page{{log[after.value]}, after.next(), after.value + 1 == log.size()};
    }
    result<std::vector<runtime::logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override {
      return std::vector<runtime::logged_event>();
    }
    std::shared_ptr<void> follow(growth_handler) override { return nullptr; }

    void serve(std::string, service handler) override { service_ = std::move(handler); }
    runtime::node_id source_of(storage::shard_id shard) const override {
      for (std::size_t i = 0; i < world_.nodes.size(); ++i)
        if (world_.nodes[i].holds(shard)) return runtime::node_id{i + 1};
      return {};
    }
    void call(storage::shard_id shard, std::string_view, bytes request, responder done) override {
      ++world_.calls;
      result<bytes> outcome = failure(runtime::shard_unavailable(shard));
      for (auto& replica : world_.nodes)
        if (!outcome && replica.is_up && replica.holds(shard))
          replica.service_(shard, request, [&](result<bytes> response) { outcome = std::move(response); });
      done(std::move(outcome));
    }
    bool may_wait() const override { return world_.may_wait; }

    std::set<std::uint16_t> held;
    bool is_up = true;
    const std::shared_ptr<runtime::served_projection> served =
        std::make_shared<runtime::served_projection>("notes", *this, false, nullptr);

   private:
    rows_world& world_;
    const bool is_tagged_;
    storage::memory_disk disk_{rows_world::shard_count};
    storage::store store_ = storage::open_memory_store(disk_).value();
    runtime::hybrid_clock clock_;
    runtime::served_shards shards_{world_.rules, *this, this, nullptr};
    service service_;

   public:
    std::unique_ptr<runtime::projection_track> track;
  };

  /// Four nodes, and two replicas of each shard.
  void start(std::size_t untagged_count = 0) {
    for (std::uint16_t node = 0; node < 4; ++node) {
      std::set<std::uint16_t> held;
      for (std::uint16_t shard = 0; shard < shard_count; ++shard)
        if (shard % 4 == node || (shard + 1 + shard / 4) % 4 == node) held.insert(shard);
      nodes.emplace_back(*this, held, node >= untagged_count).catch_up();
    }
  }

  void write(const std::string& id, const std::string& text) {
    runtime::logged_event event;
    event.entity = entity_key::trusted("default", "note", id);
    event.shard = runtime::shard_of(event.entity, shard_count);
    event.offset = storage::event_offset{logs[event.shard.value].size() + 1};
    event.payload = text;
    logs[event.shard.value].push_back(event);
    if (text == "ignored") return;
    if (const auto before = expected.find("r/" + id); before != expected.end())
      expected.erase("i/" + before->second + "/" + id);
    expected["r/" + id] = text;
    expected["i/" + text + "/" + id] = id;
  }
  void write_many(int count) {
    for (int i = 0; i < count; ++i) write("n" + std::to_string(i % 150), std::to_string(i * 7919 % 1000));
  }

  /// Repeats `query` as consistent_query does.
  template <class Query>
  auto run(const Query& query, bool consistent = true) -> decltype(query()) {
    for (std::shared_ptr<remote_rows> fetched;;) {
      {
        const remote_row_scope reads(fetched, consistent);
        auto outcome = query();
        if (!reads.is_pending()) return reads.failed ? failure(*reads.failed) : outcome;
      }
      result<void> arrived;
      fetched->fetch([&](result<void> outcome) { arrived = std::move(outcome); });
      BV_TRY(arrived);
    }
  }

  result<row_list> scan(std::size_t node, const bytes& from, const bytes& until, bool reverse, std::size_t count,
                        std::size_t count_expected, bool consistent = true) {
    const auto query = [&]() -> result<row_list> {
      row_list rows;
      BV_TRY(
          nodes[node].served->scan_first(from, until, reverse, count_expected, [&](bytes_view key, bytes_view value) {
            rows.emplace_back(key, value);
            return rows.size() < count;
          }));
      return rows;
    };
    return run(query, consistent);
  }
  result<row_list> all_rows(std::size_t node, bool consistent = true) {
    return scan(node, "a", {}, false, SIZE_MAX, 0, consistent);
  }
  [[nodiscard]] row_list all_expected() const { return {expected.begin(), expected.end()}; }

  const indexed_notes rules;
  std::vector<std::vector<runtime::logged_event>> logs{shard_count};
  std::map<bytes, bytes> expected;
  std::deque<rows_node> nodes;
  bool may_wait = false;
  std::size_t calls = 0;
};

}  // namespace bv::test
