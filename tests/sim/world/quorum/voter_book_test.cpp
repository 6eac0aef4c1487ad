// The voter book is tested through the replica book, which turns its tallies into violations.
#include "sim/world/quorum/voter_book.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "sim/world/replica_book.hpp"

namespace bv::sim {
namespace {

/// One shard of a cluster that was founded with three replicas.
struct changing_group {
  using nodes = std::vector<std::uint64_t>;
  using messages = std::vector<std::string>;
  static constexpr storage::shard_id shard{0};

  static replication::entry barrier(std::uint64_t index, std::uint64_t term = 1) {
    return replication::seal_entry(storage::log_index{index}, storage::event_offset{1}, storage::term_number{term},
                                   replication::entry_kind::barrier);
  }
  static replication::entry members(std::uint64_t index, const nodes& voters, const nodes& learners = {},
                                    std::uint64_t term = 1) {
    replication::configuration content;
    for (const auto id : voters) content.servers.push_back({id, replication::server_role::voter});
    for (const auto id : learners) content.servers.push_back({id, replication::server_role::learner});
    return replication::seal_entry(storage::log_index{index}, storage::event_offset{1}, storage::term_number{term},
                                   replication::entry_kind::configuration, content);
  }

  void append(const replication::entry& entry, std::uint64_t node) {
    book.appended(node, shard, entry.index, *entry.data);
  }
  void write(const replication::entry& entry, const nodes& holders) {
    for (const auto node : holders) book.written(node, shard, entry.index, *entry.data);
  }
  /// The first of `holders` commits the entry.
  void commit(const replication::entry& entry, const nodes& holders) {
    write(entry, holders);
    book.add(holders.front(), shard, entry.index, *entry.data);
  }
  void lead(std::uint64_t node, std::uint64_t term, const nodes& supporters) {
    const replica_book::on_disk disk{{storage::term_number{term}, node}, storage::log_index{}};
    for (const auto voter : supporters)
      book.sent(voter, node, shard, replication::vote_answer{term, true, false}, disk);
    book.sent(node, 0, shard, replication::append_request{.term = term, .entries = {}}, disk);
  }

  messages violations;
  replica_book book{3, [this](std::string_view, const std::string& what) { violations.push_back(what); }};
};

}  // namespace

TEST_CASE("voter book: without a configuration, a majority of the founders is a quorum") {
  const voter_book book(3);
  const voter_book::node_set one_node{1}, two_nodes{1, 2};
  CHECK_FALSE(book.count_copies(1, changing_group::shard, storage::log_index{2}, one_node).has_quorum());
  CHECK(book.count_votes(1, changing_group::shard, storage::term_number{2}, two_nodes).has_quorum());
}

TEST_CASE("voter book: a sole voter needs no other copy or vote, and may commit earlier terms") {
  changing_group group;
  group.commit(group.members(1, {1}, {2}), {1});
  group.lead(1, 3, {});
  group.commit(group.barrier(2, 2), {1});
  group.book.first_to_commit(1, group.shard, storage::log_index{2}, storage::term_number{3});
  CHECK(group.violations.empty());
  group.lead(2, 4, {2});
  CHECK(group.violations == changing_group::messages{"n2 leads term 4 of shard 0 with 0 votes; a majority is 1"});
}

TEST_CASE("voter book: a former sole voter needs a quorum once the group has grown") {
  changing_group group;
  group.commit(group.members(1, {1}), {1});
  group.commit(group.members(2, {1, 2}), {1, 2});
  std::string expected;
  SUBCASE("to commit") {
    group.commit(group.barrier(3), {1});
    expected = "n1 considers batch 3 of shard 0 committed, but it is on 1 disks; a quorum is 2";
  }
  SUBCASE("to lead") {
    group.lead(1, 2, {1});
    expected = "n1 leads term 2 of shard 0 with 1 votes; a majority is 2";
  }
  SUBCASE("for a batch of its own term") {
    group.lead(1, 2, {1, 2});
    group.commit(group.barrier(3), {1, 2});
    group.book.first_to_commit(1, group.shard, storage::log_index{3}, storage::term_number{2});
    expected = "n1 leads term 2 of shard 0 and counts batch 3 of shard 0, which is of term 1";
  }
  CHECK(group.violations == changing_group::messages{expected});
}

TEST_CASE("voter book: the copies and votes of non-voters do not count") {
  changing_group group;
  group.commit(group.members(1, {1, 2, 3}, {4}), {1, 2, 3, 4});
  group.commit(group.barrier(2), {1, 4, 5});
  group.lead(1, 2, {1, 4});
  REQUIRE(group.violations.size() == 2);
  CHECK(group.violations[0] == "n1 considers batch 2 of shard 0 committed, but it is on 1 disks; a quorum is 2");
  CHECK(group.violations[1] == "n1 leads term 2 of shard 0 with 1 votes; a majority is 2");
}

TEST_CASE("voter book: during a change, a quorum of the old or the new configuration is enough") {
  changing_group group;
  group.commit(group.members(1, {1, 2}), {1, 2});
  const auto shrunk = group.members(3, {1}), grown = group.members(3, {1, 2, 3, 4});
  SUBCASE("the old one") {
    group.write(grown, {1});
    group.lead(1, 2, {1, 2});
    group.commit(group.barrier(2), {1, 2});
  }
  SUBCASE("the new one") {
    group.write(shrunk, {1});
    group.lead(1, 2, {});
    group.commit(group.barrier(2), {1});
    group.commit(shrunk, {1});
  }
  SUBCASE("the new one, before it is durable") {
    group.append(shrunk, 1);
    group.commit(group.barrier(2), {1});
  }
  CHECK(group.violations.empty());
}

TEST_CASE("voter book: an uncommitted configuration applies only to a node that has it") {
  changing_group group;
  group.commit(group.members(1, {1, 2}), {1, 2});
  const auto shrunk = group.members(3, {1});
  SUBCASE("another node has it") { group.write(shrunk, {2}); }
  SUBCASE("it was truncated") {
    group.write(shrunk, {1});
    group.book.truncated(1, group.shard, shrunk.index, storage::term_number{1});
  }
  SUBCASE("it was lost in a crash") {
    group.append(shrunk, 1);
    group.append(group.barrier(2), 1);
  }
  SUBCASE("a repair replaced it") {
    group.write(shrunk, {1});
    group.write(group.barrier(3), {1});
  }
  group.commit(group.barrier(2), {1});
  group.lead(1, 2, {1});
  CHECK(group.violations.size() == 2);
}

TEST_CASE("voter book: an election is judged by the configuration before its term") {
  changing_group group;
  group.commit(group.members(1, {1}), {1});
  group.commit(group.members(2, {1, 2}, {}, 2), {1, 2});
  group.lead(1, 2, {});
  CHECK(group.violations.empty());
}

TEST_CASE("voter book: the committed configuration applies to a node that was not seen to store it") {
  changing_group group;
  group.commit(group.members(1, {1, 2, 3, 4}), {1});
  group.lead(2, 2, {1, 2, 3});
  CHECK(group.violations.empty());
  group.lead(2, 3, {1, 2});
  CHECK(group.violations == changing_group::messages{"n2 leads term 3 of shard 0 with 2 votes; a majority is 3"});
}

TEST_CASE("voter book: the configurations before a restore do not apply after it") {
  changing_group group;
  const auto former = group.members(1, {1});
  group.commit(former, {1});
  group.write(group.members(2, {1}), {1});
  group.book.restored({former.index});
  group.write(former, {1});
  group.commit(group.members(2, {1, 2}), {2});
  group.lead(1, 2, {1});
  CHECK(group.violations == changing_group::messages{"n1 leads term 2 of shard 0 with 1 votes; a majority is 2"});
}

}  // namespace bv::sim
