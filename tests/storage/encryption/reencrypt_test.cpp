#include "storage/encryption/reencrypt.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "storage/backup/back_up.hpp"
#include "storage/backup/verify.hpp"
#include "tests/storage/rocks/damage.hpp"

namespace bv::storage::reencrypt_tests {

namespace fs = std::filesystem;

struct rotation {
  scratch_folder key_folder, folder;
  std::shared_ptr<const file_cipher> old_key = cipher_of(key_folder.path, {key_one});
  std::shared_ptr<const file_cipher> new_key = cipher_of(key_folder.path, {key_two});
  backup_task task{.cipher = cipher_of(key_folder.path, {key_two, key_one})};
  std::string path = folder.path + "/state";

  [[nodiscard]] result<std::uint64_t> run(const std::string& root) const {
    auto listed = list_keyed_files(root).value();
    std::erase_if(listed, [](const keyed_file& file) { return file.key_id.empty(); });
    return reencrypt(listed, task);
  }
  void during_copy(std::function<void()> action) {
    task.on_progress = [action = std::move(action)](const backup_progress& step) {
      if (step.done_bytes > 0 && step.done_bytes < step.total_bytes) action();
    };
  }
};

TEST_CASE_FIXTURE(rotation, "reencrypt: an open store moves to the new key, and its earlier backup stays intact") {
  node subject;
  subject.cipher = old_key;
  subject.must_open();
  subject.fill(1, 3);
  REQUIRE(back_up(subject.now, folder.path + "/backup", {}));
  subject.fill(4, 5);
  subject.kill();
  subject.cipher = task.cipher;
  subject.must_open();
  CHECK(run(subject.folder.path).value() > 0);
  CHECK(run(subject.folder.path).value() == 0);
  subject.fill(6, 7);
  subject.check_log(7);
  subject.kill();
  subject.cipher = new_key;
  subject.must_open();
  subject.check_log(7);
  CHECK(verify_backup(folder.path + "/backup", {.cipher = old_key}));
}

TEST_CASE_FIXTURE(rotation, "reencrypt: content and mode are kept at the boundaries of blocks and chunks") {
  for (const std::size_t size : {0U, 1U, 17U, (1U << 20) - 64, 1U << 20, (2U << 20) + 5}) {
    CAPTURE(size);
    bytes content(size, '\0');
    for (std::size_t i = 0; i < size; ++i) content[i] = static_cast<char>(i % 251);
    spill(path, old_key->seal(content).value());
    fs::permissions(path, fs::perms::owner_all);
    CHECK(run(folder.path).value() == 1);
    CHECK((new_key->unseal(slurp(path), path).value() == content));
    CHECK(fs::status(path).permissions() == fs::perms::owner_all);
  }
}

TEST_CASE_FIXTURE(rotation, "reencrypt: a file that is deleted during its copy stays deleted") {
  spill(path, old_key->seal("first").value());
  during_copy([&] { fs::remove(path); });
  CHECK(run(folder.path));
  CHECK(fs::is_empty(folder.path));
}

TEST_CASE_FIXTURE(rotation, "reencrypt: a file that is replaced during its copy keeps the newer content") {
  spill(path, old_key->seal("first").value());
  during_copy([&] {
    spill(path + ".new", new_key->seal("second").value());
    fs::rename(path + ".new", path);
  });
  CHECK(run(folder.path));
  CHECK(new_key->unseal(slurp(path), path).value() == "second");
}

TEST_CASE_FIXTURE(rotation, "reencrypt: the original that a crash left after an exchange is removed") {
  spill(path, new_key->seal("content").value());
  spill(folder.path + "/" + reencryption_draft_name, old_key->seal("content").value());
  CHECK(check_folder_key(folder.path, new_key.get()));
  SUBCASE("by the next run") { CHECK(run(folder.path)); }
  SUBCASE("by the next start") { CHECK(check_at_rest(folder.path, new_key.get())); }
  CHECK(list_keyed_files(folder.path).value().size() == 1);
}

TEST_CASE_FIXTURE(rotation, "reencrypt: a file with an unknown key is left as it is") {
  const auto original = old_key->seal("content").value();
  spill(path, original);
  task.cipher = new_key;
  CHECK(run(folder.path).value() == 0);
  CHECK(slurp(path) == original);
}

}  // namespace bv::storage::reencrypt_tests
