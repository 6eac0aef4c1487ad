// covers: storage/rocks/files/directory_check.cpp storage/rocks/files/file_tracker.cpp
// covers: storage/offline/accept_loss.cpp storage/offline/inspect_directory.cpp
#include "storage/rocks/files/inventory.hpp"

#include <random>

#include "storage/backup/back_up.hpp"
#include "storage/backup/epoch.hpp"
#include "storage/offline/accept_loss.hpp"
#include "storage/offline/inspect_directory.hpp"
#include "storage/rocks/files/directory_check.hpp"
#include "storage/rocks/rocks_journal.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage::inventory_test {

namespace fs = std::filesystem;

template <class T>
std::string code_of(const result<T>& outcome) {
  return outcome ? "ok" : outcome.error().code;
}

/// Batches 1 to 3 are flushed, 4 to 6 are in one WAL, and 7 to 9 in another.
struct killed_node : node {
  explicit killed_node(bool is_encrypted = false) {
    if (is_encrypted) {
      spill(folder.path + "/keys", std::string(64, 'a'));
      cipher = *file_cipher::read_keys(folder.path + "/keys");
    }
    for (const std::uint64_t first : {1, 4, 7}) {
      must_open();
      fill(first, first + 2);
      if (first == 1) REQUIRE(now.close());
      kill();
    }
  }
  [[nodiscard]] store_options options() const {
    return {.folder = folder.path, .shards = 4, .cipher = cipher, .opener = directory_opener{}};
  }
  /// An encrypted file without content still has a header.
  [[nodiscard]] std::vector<std::string> files_with_content(const std::string& extension) const {
    auto paths = files(folder.path + "/log", extension);
    std::erase_if(paths,
                  [&](const std::string& path) { return cipher && fs::file_size(path) == file_cipher::head_size; });
    return paths;
  }
  [[nodiscard]] rocks_journal& journal() const { return dynamic_cast<rocks_journal&>(*now.log); }
};

void replace_folder(const std::string& target, const std::string& source) {
  fs::remove_all(target);
  fs::copy(source, target);
}

TEST_CASE("inventory: each deleted or emptied file is reported, and the log opens once it is back") {
  for (const bool is_encrypted : {false, true}) {
    killed_node stored(is_encrypted);
    std::vector<std::string> paths;
    // Blob files last, because that attempt starts a new MANIFEST.
    for (const auto* extension : {"", ".log", ".sst", ".blob"})
      for (const auto& path : stored.files_with_content(extension))
        if (path.find("OPTIONS") == std::string::npos) paths.push_back(path);
    REQUIRE(paths.size() >= 8);
    for (const auto& path : paths) {
      CAPTURE(path);
      const auto content = slurp(path);
      for (const bool is_deleted : {false, true}) {
        fs::resize_file(path, 0);
        if (is_deleted) fs::remove(path);
        CHECK(code_of(inspect_directory(stored.options())) == "journal_corrupt");
        REQUIRE(code_of(stored.open()) == "journal_corrupt");
      }
      spill(path, content);
    }
    CHECK(code_of(inspect_directory(stored.options())) == "ok");
    stored.must_open();
    stored.check_log(9);
  }
}

TEST_CASE("inventory: damage to the last acknowledged write is not taken for a torn write") {
  killed_node stored;
  const auto path = files(stored.log(), ".log").back();
  flip(path, fs::file_size(path) - 1);
  CHECK(code_of(inspect_directory(stored.options())) == "journal_corrupt");
  CHECK(code_of(stored.open()) == "journal_corrupt");
}

TEST_CASE("inventory: a log that is older, foreign or missing is rejected, also without derived data") {
  killed_node stored;
  const killed_node foreign;
  const auto older = stored.folder.path + "/older";
  fs::copy(stored.log(), older);
  stored.must_open();
  stored.fill(10, 10);
  REQUIRE(stored.now.close());
  fs::remove_all(stored.folder.path + "/derived");
  for (const auto& source : {older, foreign.log()}) {
    replace_folder(stored.log(), source);
    CHECK(code_of(stored.open()) == "journal_corrupt");
  }
  fs::remove_all(stored.log());
  CHECK(code_of(stored.open()) == "journal_corrupt");
  CHECK_FALSE(fs::exists(stored.log()));
}

TEST_CASE("inventory: an old copy of the derived data is rebuilt") {
  killed_node stored;
  fs::copy(stored.folder.path + "/derived", stored.folder.path + "/older");
  stored.must_open();
  stored.kill();
  CHECK_FALSE(stored.noted("old copy"));
  replace_folder(stored.folder.path + "/derived", stored.folder.path + "/older");
  stored.must_open();
  CHECK(stored.noted("old copy"));
}

TEST_CASE("inventory: flushes, power failures and a program that ignores it cause no false alarm") {
  for (const unsigned seed : {1U, 2U}) {
    std::mt19937 random(seed);
    killed_node stored(seed == 1);
    stored.durable = seed == 1 ? durability::fsync : durability::os;
    for (int round = 0; round < 20; ++round) {
      stored.heard.forget();
      stored.must_open();
      const auto last = stored.now.log->bounds(node::shard).last.value;
      stored.fill(last + 1, last + random() % 3);
      if (random() % 3 == 0) REQUIRE(stored.journal().database().flush());
      CHECK(stored.journal().database().tracker().find_lost().empty());
      stored.disk.stop();
      stored.now = {};
      stored.disk.cut_power([&](const std::string&, std::uint64_t unsynced) { return random() % (unsynced + 1); });
      stored.disk.start();
      if (random() % 4 != 0) continue;
      const auto untracked = log_db::open(stored.options());
      REQUIRE(untracked);
      if (random() % 2 == 0) REQUIRE((*untracked)->flush());
    }
    CHECK_FALSE(stored.noted("old copy"));
  }
}

TEST_CASE("inventory: an open journal saves the content of deleted or emptied WALs") {
  for (const bool is_deleted : {false, true}) {
    killed_node stored;
    stored.must_open();
    stored.fill(10, 10);
    for (const auto& path : files(stored.log(), ".log")) {
      fs::resize_file(path, 0);
      if (is_deleted) fs::remove(path);
    }
    stored.fill(11, 11);
    REQUIRE(stored.journal().check_files());
    stored.fill(12, 12);
    stored.kill();
    stored.must_open();
    stored.check_log(12);
    fs::remove(files(stored.log(), ".blob").front());
    CHECK(code_of(stored.journal().check_files()) == "journal_corrupt");
  }
}

TEST_CASE("accept loss: the log ends before the lost WAL, in a new epoch") {
  for (const std::size_t lost : {0, 1}) {
    killed_node stored(lost == 0);
    fs::remove(stored.files_with_content(".log").at(lost));
    const auto remaining = accept_loss({.data_dir = stored.folder.path, .cipher = stored.cipher});
    REQUIRE(code_of(remaining) == "ok");
    CHECK(remaining->events == 3 + 3 * lost);
    stored.must_open();
    stored.check_log(3 + 3 * lost);
    CHECK(epoch_of(stored_term(*stored.now.log, node::shard)) != 0);
  }
}

TEST_CASE("accept loss: a failed attempt keeps the directory closed until one succeeds") {
  killed_node stored;
  const auto table = files(stored.log(), ".sst").front(), content = slurp(table);
  fs::remove(table);
  CHECK(code_of(accept_loss({.data_dir = stored.folder.path, .now = timestamp{1}})) == "journal_corrupt");
  spill(table, content);
  CHECK(code_of(stored.open()) == "journal_corrupt");
  CHECK(code_of(accept_loss({.data_dir = stored.folder.path, .now = timestamp{2}})) == "ok");
  stored.must_open();
  stored.check_log(9);
}

TEST_CASE("directory check: a member's log is recognized by its votes or its mark") {
  killed_node stored;
  stored.must_open();
  REQUIRE(stored.now.log->write_hard_state(node::shard, {term_number{2}, 7}));
  stored.kill();
  CHECK(code_of(inspect_directory(stored.options())) == "identity_missing");
  CHECK(code_of(open_rocks_store(stored.options())) == "identity_missing");
  REQUIRE(mark_log(stored.folder.path, log_mark::member, true));
  spill(stored.folder.path + "/cluster.json", "{}");
  CHECK(code_of(stored.open()) == "cluster_required");
  CHECK(code_of(open_rocks_store({.folder = stored.folder.path, .shards = 4, .only_reads = true})) == "ok");
  CHECK_FALSE(fs::exists(stored.folder.path + "/derived.tmp"));
}

TEST_CASE("backup: a journal whose disk is full is backed up with all acknowledged batches") {
  for (const auto failing : {fault_disk::step::write, fault_disk::step::sync}) {
    killed_node stored(failing == fault_disk::step::sync);
    stored.must_open();
    stored.fill(10, 10);
    stored.disk.set_judge([failing](const fault_disk::event& event) -> fault_disk::verdict {
      return {event.what == failing ? std::make_error_code(std::errc::no_space_on_device) : std::error_code{}, 5};
    });
    stored.append(11);
    REQUIRE(stored.heard.wait_for_failure().why.code == "disk_full");
    const scratch_folder target;
    const auto manifest = back_up(stored.now, target.path, {});
    REQUIRE(code_of(manifest) == "ok");
    CHECK(manifest->shards.at(node::shard.value).last >= log_index{10});
  }
}

}  // namespace bv::storage::inventory_test
