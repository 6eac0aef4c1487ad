// covers: storage/archive/capture.cpp storage/archive/chain_reader.cpp storage/archive/segment.cpp
#include "storage/archive/chain.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "storage/archive/capture.hpp"
#include "storage/archive/chain_reader.hpp"
#include "storage/backup/files.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

/// A node with a base and the segments that continue it. One batch is written per minute.
struct archived_node : backed_up {
  backup_manifest base;
  chain_end end;
  std::vector<stored_cursor> cursors;
  std::vector<small_file> beside{{"contracts", "first"}};

  explicit archived_node(std::shared_ptr<const file_cipher> with = {}) : backed_up(std::move(with)) {
    step_ns = duration{std::chrono::minutes{1}}.count();
    write_some(4);
    auto how = options();
    how.created_at = timestamp{now_ns};
    how.beside = beside;
    base = must_back_up(how);
    end = end_of_base(base).value();
    std::filesystem::create_directory(target + "/" + segments_folder);
  }

  [[nodiscard]] archive_cut cut() const {
    archive_cut whole_log{timestamp{now_ns}, {}, cursors, beside};
    for (shard_id each; each.value < 4; each = each.next()) whole_log.last.push_back(now.log->bounds(each).last);
    return whole_log;
  }
  [[nodiscard]] log_source source() const { return {std::make_shared<journal_reader>(*now.log), cipher, {}}; }
  [[nodiscard]] std::string path_of(const segment_name& name) const {
    return target + "/" + segments_folder + name.text();
  }

  /// Stores the next segment, and returns its name.
  segment_name add_segment(std::size_t size_bytes_max = segment_batches_size_bytes_max) {
    auto segment = next_segment(source(), end, cut(), size_bytes_max).value().value();
    REQUIRE(write_file(path_of(segment.name), segment.file, nullptr));
    end = std::move(segment.end);
    return segment.name;
  }

  result<restore_plan> restore_into(restored& copy, std::optional<timestamp> until = {}) const {
    restore_options how;
    how.until = until;
    how.task.cipher = copy.cipher = cipher;
    BV_ASSIGN(how.extension, chain_reader::open(target, until, cipher));
    BV_ASSIGN(auto plan, restore(target, copy.folder, how));
    copy.open();
    return plan;
  }

  void check_restores_everything() const {
    restored copy;
    REQUIRE(restore_into(copy));
    for (const auto each : {shard, other}) check_same(whole(each), copy.whole(each), whole(each).size());
  }

  [[nodiscard]] std::uint64_t cursor_after_restore(timestamp until) const {
    restored copy;
    REQUIRE(restore_into(copy, until));
    return copy.now.log->read_cursor("money", shard)->value;
  }
};

TEST_CASE("archive: a base and its segments restore the log and the latest files beside it") {
  archived_node node;
  node.write_some(5);
  node.beside = {{"contracts", "second"}, {"apps", "shop"}};
  node.add_segment();
  node.write_some(3);
  node.add_segment();
  node.check_restores_everything();
  restored copy;
  REQUIRE(node.restore_into(copy));
  CHECK(read_small_file(copy.folder + "/contracts", 100).value() == "second");
}

TEST_CASE("archive: a log that has not changed needs no segment") {
  archived_node node;
  node.cursors = {{"money", node.shard, event_offset{1}}};
  node.add_segment();
  CHECK_FALSE(next_segment(node.source(), node.end, node.cut()).value());
  node.cursors[0].offset = event_offset{2};
  CHECK(next_segment(node.source(), node.end, node.cut()).value());
}

TEST_CASE("archive: the parts of a large cut are restored only when the cut is complete") {
  archived_node node;
  node.write_some(6, 1000);
  CHECK_FALSE(node.add_segment(1).is_cut);
  CHECK(chain_reader::open(node.target, {}, nullptr).value() == nullptr);
  while (!node.add_segment(1).is_cut) {
  }
  node.check_restores_everything();
}

TEST_CASE("archive: of two uploaders' branches, the longer one is restored") {
  archived_node node;
  const auto fork = node.end;
  node.write_some(2);
  const auto abandoned = node.add_segment();
  node.end = fork;
  for (int i = 0; i < 2; ++i) {
    node.write_some(2);
    node.add_segment();
  }
  node.check_restores_everything();
  std::filesystem::remove(node.path_of(abandoned));
  node.check_restores_everything();
}

TEST_CASE("archive: a restore within a segment takes the cursors of the cut before it") {
  archived_node node;
  for (const std::uint64_t offset : {2u, 4u}) {
    for (int i = 0; i < 2; ++i) node.write(node.shard, 1);
    node.cursors = {{"money", node.shard, event_offset{offset}}};
    node.add_segment();
  }
  CHECK(node.cursor_after_restore(timestamp{node.now_ns}) == 4);
  CHECK(node.cursor_after_restore(timestamp{node.now_ns - 1}) == 2);
}

TEST_CASE("archive: within a segment of many minutes, cursors go back ten minutes") {
  archived_node node;
  const auto first_offset = node.next_offset[node.shard.value];
  for (int i = 0; i < 30; ++i) node.write(node.shard, 1);
  node.cursors = {{"money", node.shard, event_offset{first_offset + 29}}};
  node.add_segment();
  CHECK(node.cursor_after_restore(timestamp{node.now_ns - 1}) == first_offset + 18);
}

TEST_CASE("archive: every changed byte of a segment is found") {
  archived_node node;
  node.write_some(2);
  const auto name = node.add_segment();
  const auto file = read_small_file(node.path_of(name), 1 << 20).value();
  for (std::size_t at = 0; at < file.size(); ++at) {
    auto changed = file;
    changed[at] ^= 1;
    CHECK(decode_segment_header(name, changed).error().code == "backup_damaged");
  }
  auto renamed = name;
  renamed.until = timestamp{1};
  CHECK(decode_segment_header(renamed, file).error().message == "segment 1 was renamed");
}

TEST_CASE("archive: the head extends an idle chain, and shows that its last segment is missing") {
  archived_node node;
  node.write_some(2);
  const auto name = node.add_segment();
  auto head = node.end.head;
  head.until = head.until + std::chrono::hours{5};
  CHECK(find_chain(node.base, head.text(), {{name.text(), 1}, {"stray", 1}}).until == head.until);
  CHECK(find_chain(node.base, head.text(), {}).gap.value().message.starts_with("segment 1 is missing"));
  CHECK(find_chain(node.base, "0" + head.text(), {{name.text(), 1}}).gap.value().context == chain_head_file);
}

TEST_CASE("archive: a log with the same indexes, terms and offsets but other stamps is another log") {
  archived_node node;
  backed_up twin;
  twin.write_some(4);
  CHECK(is_prefix_of(node.end, *node.source().log).value());
  journal_reader twin_log(*twin.now.log);
  CHECK_FALSE(is_prefix_of(node.end, twin_log).value());
}

TEST_CASE("archive: a chain ends if retention has dropped a record that it lacks") {
  archived_node node;
  node.write(node.shard, 1);
  auto last = node.whole(node.shard).back();
  last.data = drop_records(last.data, [&](const record_view&) { return last.index; }).value();
  REQUIRE(node.now.log->replace(node.shard, {last}));
  CHECK(next_segment(node.source(), node.end, node.cut()).error().code == "backup_chain_ended");
}

TEST_CASE("archive: segments carry no cursors that describe one node's files") {
  archived_node node;
  for (const auto each : {node.shard, node.other})
    for (const auto* name : {"deployed/at/money", "history/1/money", "history/since", "money", "replication/committed",
                             "retention/states/cart"})
      node.now.log->write_cursor(name, each, event_offset{1});
  node.write_some(1);
  std::string names;
  for (const auto cursors = portable_cursors(node.now).value(); const auto& cursor : cursors)
    names += cursor.subscription + " ";
  CHECK(names == "deployed/at/money money deployed/at/money money ");
}

TEST_CASE("archive: the segments of an encrypted log need its key") {
  scratch_folder keys;
  std::ofstream(keys.path + "/keys") << std::string(64, 'a') << "\n";
  archived_node node(file_cipher::read_keys(keys.path + "/keys").value());
  node.write_some(2);
  node.add_segment();
  CHECK(chain_reader::open(node.target, {}, nullptr).error().code == "data_encrypted");
  node.check_restores_everything();
}

}  // namespace
}  // namespace bv::storage
