#include "storage/backup/causes.hpp"

#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

/// The log of a cluster's node. An event's payload is empty, or the offset of its cause in the other shard.
struct linked_log : backed_up {
  void add(shard_id into, std::int64_t time_ns, bytes_view cause = {}, bytes_view trace = {},
           bytes_view principal = {}) {
    const log_index index{next_index[into.value]++};
    batch_builder builder(index, event_offset{index.value});
    record_view record;
    record.entity = into == shard ? "default/account/a" : "default/account/b";
    record.at = timestamp{time_ns};
    record.trace = trace;
    record.principal = principal;
    builder.add(record, std::vector{event_view{0, cause}});
    now.log->append(into, index, std::move(builder).finish(term_number{1}, record.at));
    REQUIRE(heard.wait_for(into, index));
  }

  static backup_options ending_with(std::uint64_t last, std::uint64_t last_of_other) {
    auto backup = options();
    backup.through = {{}, log_index{last}, log_index{last_of_other}, {}};
    return backup;
  }

  /// The last batches of both shards, or the error.
  std::string plan(cut_policy policy, std::optional<timestamp> until = {}) const {
    restore_options request;
    request.policy = policy;
    request.until = until;
    request.cause_of = [](bytes_view entity, bytes_view payload) -> result<std::optional<event_cause>> {
      if (payload.empty()) return std::nullopt;
      return event_cause{entity.ends_with('a') ? other : shard, event_offset{std::stoul(std::string(payload))}};
    };
    const auto planned = plan_restore(target, request);
    if (!planned) return planned.error().code;
    return std::to_string(planned->shards[1].last.value) + " " + std::to_string(planned->shards[2].last.value);
  }
};

}  // namespace

TEST_CASE("backup causes: a delivery beyond its shard's end is found, and so are its own effects") {
  linked_log log;
  log.add(node::shard, 1);
  log.add(node::other, 2, "1");
  log.add(node::other, 9, "3");
  log.add(node::shard, 5, "2");  // stamped by a slow clock
  log.must_back_up(linked_log::ending_with(2, 2));
  CHECK(log.plan(cut_policy::check) == "backup_inconsistent");
  CHECK(log.plan(cut_policy::latest_consistent) == "1 1");
  CHECK(log.plan(cut_policy::as_is) == "2 2");
  CHECK(log.plan(cut_policy::check, timestamp{6}) == "backup_inconsistent");
  CHECK(log.plan(cut_policy::check, timestamp{4}) == "1 1");
}

TEST_CASE("backup causes: a saga's record after a missing record of its request is found, a client's is no effect") {
  for (const bytes_view principal : {"", "ada"}) {
    linked_log log;
    log.add(node::other, 1, {}, "request");
    log.add(node::shard, 2, {}, "request");
    log.add(node::other, 3, {}, "request", principal);
    log.must_back_up(linked_log::ending_with(0, 2));
    CHECK(log.plan(cut_policy::check) == (principal.empty() ? "backup_inconsistent" : "0 2"));
    CHECK(log.plan(cut_policy::latest_consistent) == "0 1");
  }
}

TEST_CASE("backup causes: the spans of one request belong together, other requests of its trace do not") {
  const std::string trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-";
  for (const bool same_request : {true, false}) {
    linked_log log;
    log.add(node::shard, 2, {}, trace + "aaaaaa0000000001-01");
    log.add(node::other, 3, {}, trace + (same_request ? "aaaaaa0000000002-01" : "aaaaab0000000001-01"));
    log.must_back_up(linked_log::ending_with(0, 1));
    CHECK(log.plan(cut_policy::check) == (same_request ? "backup_inconsistent" : "0 1"));
  }
}

TEST_CASE("backup causes: a backup that goes beyond its cut is checked, and offers that cut") {
  linked_log log;
  log.add(node::shard, 1);
  log.add(node::other, 2, "1");
  log.add(node::other, 4, "2");
  auto options = linked_log::ending_with(1, 2);
  options.cut = {timestamp{2}, linked_log::ending_with(1, 1).through};
  log.must_back_up(options);
  CHECK(log.plan(cut_policy::check) == "backup_inconsistent");
  CHECK(log.plan(cut_policy::latest_consistent) == "1 1");
  CHECK(log.plan(cut_policy::as_is) == "1 2");
}

TEST_CASE("backup: fails if it would lack the state that replaces dropped records") {
  linked_log log;
  for (int time = 1; time <= 3; ++time) log.add(node::shard, time);
  const auto reduced = drop_records(log.whole(node::shard)[0].data, [](const record_view&) { return log_index{3}; });
  REQUIRE(log.now.log->replace(node::shard, {{log_index{1}, *reduced}}));
  const auto made = back_up(log.now, log.target, linked_log::ending_with(2, 0));
  REQUIRE_FALSE(made);
  CHECK(made.error().code == "events_dropped");
}

}  // namespace bv::storage
