// covers: storage/holdings/restored_part.cpp
#include "storage/parts/restore_part.hpp"

#include "storage/backup/epoch.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

result<store> open_part(const std::string& folder, bool is_alone = false) {
  store_options options;
  options.folder = folder;
  options.shards = 4;
  options.catches_up = is_alone;
  return open_rocks_store(options);
}

store restored_as_part(const backed_up& source, const std::string& name, std::uint16_t number,
                       const restore_options& options = {}) {
  const auto folder = source.place.path + "/" + name;
  REQUIRE(restore_part(source.target, folder, number, 3, options));
  return open_part(folder).value();
}

}  // namespace

TEST_CASE("restore in parts: a part has its shards up to the point, and the cursors of all") {
  backed_up source;
  for (const auto shard : {node::shard, node::other}) source.now.log->write_cursor("money", shard, event_offset{1});
  source.write_some(20);
  auto wanted = backed_up::options();
  wanted.beside = {{"contracts", "text"}};
  source.must_back_up(wanted);
  const auto number = static_cast<std::uint16_t>(node::shard.value % 3 + 1);

  const auto whole = restored_as_part(source, "whole", number);
  check_same(source.whole(node::shard), whole.log->read(node::shard, log_index{1}, 1U << 20U).value(), 10);
  CHECK(whole.log->bounds(node::other).last.value == 0);
  CHECK(whole.log->read_cursor("money", node::other)->value == 1);
  CHECK(std::filesystem::file_size(source.place.path + "/whole/contracts") == 4);
  CHECK(restored_as_part(source, "early", number, {.until = timestamp{10}}).log->bounds(node::shard).last.value == 5);
}

TEST_CASE("restore in parts: only parts of one point have the same fingerprint") {
  backed_up source;
  source.write_some(20);
  source.must_back_up();
  const auto first = read_restored_part(*restored_as_part(source, "first", 1).log).value();
  const auto second = read_restored_part(*restored_as_part(source, "second", 2).log).value();
  const auto early = read_restored_part(*restored_as_part(source, "early", 2, {.until = timestamp{10}}).log).value();
  CHECK(second.text() == "2/3");
  CHECK(first.fingerprint == second.fingerprint);
  CHECK(early.fingerprint != second.fingerprint);
  CHECK(epoch_of(first.term) > 0);
}

TEST_CASE("restore in parts: a part does not open alone, and takes the term of its cluster") {
  backed_up source;
  source.write_some(4);
  source.must_back_up();
  REQUIRE(restored_as_part(source, "part", 1).close());
  CHECK(open_part(source.place.path + "/part", true).error().code == "restored_part");

  const auto part = open_part(source.place.path + "/part").value();
  const auto term = term_after_restore(read_restored_part(*part.log)->term, {});
  REQUIRE(complete_restored_part(*part.log, 4, term));
  CHECK(part.log->read_hard_state(shard_id{3})->term == term);
  CHECK(read_restored_part(*part.log)->count == 0);
}

}  // namespace bv::storage
