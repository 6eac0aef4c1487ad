// Encryption at rest: the cipher, and stores, logs and backups that are encrypted.
// covers: storage/rocks/files/encrypted_files.cpp
#include "storage/file_cipher.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <string>

#include "base/hash.hpp"
#include "storage/coding.hpp"
#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

namespace fs = std::filesystem;

bytes unhex(const std::string& digits) {
  bytes data;
  for (std::size_t i = 0; i + 1 < digits.size(); i += 2)
    data.push_back(static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16)));
  return data;
}

struct with_keys {
  scratch_folder folder;
  std::shared_ptr<const file_cipher> made;
  explicit with_keys(const std::vector<std::string>& keys) : made(cipher_of(folder.path, keys)) {}
  const file_cipher& operator*() const { return *made; }
  const file_cipher* operator->() const { return made.get(); }
};

error refusal_of_keys(const std::string& text) {
  const scratch_folder folder;
  spill(folder.path + "/keys", text);
  const auto read = file_cipher::read_keys(folder.path + "/keys");
  REQUIRE_FALSE(read);
  CHECK(read.error().context == folder.path + "/keys");
  return read.error();
}

/// Bytes of what the batches hold.
bool somewhere_in(const std::string& folder, const std::string& text) {
  for (const auto& entry : fs::recursive_directory_iterator(folder))
    if (entry.is_regular_file() && slurp(entry.path().string()).find(text) != bytes::npos) return true;
  return false;
}

const std::string a_secret = "0123456789 nobody shall read this 0123456789";

void append_secret(node& n, std::uint64_t index) {
  batch_builder builder(log_index{index}, event_offset{index});
  record_view record;
  record.entity = "default/cart/ada";
  record.version = index;
  builder.add(record, std::vector<event_view>{{7, a_secret}});
  n.now.log->append(node::shard, log_index{index}, std::move(builder).finish(term_number{1}, timestamp{1}));
  REQUIRE(n.heard.wait_for(node::shard, log_index{index}));
}

}  // namespace

TEST_CASE("file cipher: AES-256 in counter mode, as NIST SP 800-38A has it (F.5.5)") {
  const with_keys cipher({"603deb1015ca71be2b73aef0857d77811f352c073b6108d72d9810a30914dff4"});
  auto head = cipher->make_head();
  head.replace(24, 16, unhex("f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff"));
  head.resize(60);
  put_fixed(head, static_cast<std::uint32_t>(hash128(head).low));
  const auto stream = cipher->open(head, {});
  REQUIRE(stream);
  const auto plain = unhex(
      "6bc1bee22e409f96e93d7e117393172aae2d8a571e03ac9c9eb76fac45af8e51"
      "30c81c46a35ce411e5fbc1191a0a52eff69f2445df4f9b17ad2b417be66c3710");
  const auto sealed = unhex(
      "601ec313775789a5b7a7f504bbf3d228f443e3ca4d62b59aca84e990cacaf5c5"
      "2b0930daa23de94ce87017ba2d84988ddfc9c58db67aada613c2dd08457941a6");
  auto whole = plain;
  REQUIRE(stream->apply(0, whole.data(), whole.size()));
  CHECK(whole == sealed);
  // Anywhere, in pieces of any size.
  for (std::size_t from = 0; from < plain.size(); ++from)
    for (std::size_t size = 0; from + size <= plain.size(); size += 7) {
      auto piece = plain.substr(from, size);
      REQUIRE(stream->apply(from, piece.data(), piece.size()));
      CHECK(piece == sealed.substr(from, size));
    }
}

TEST_CASE("file cipher: two files of one content have nothing in common but their magic") {
  const with_keys cipher({key_one});
  const auto one = *cipher->seal(a_secret), other = *cipher->seal(a_secret);
  CHECK(one.size() == file_cipher::head_size + a_secret.size());
  CHECK(one.substr(24, 16) != other.substr(24, 16));
  CHECK(one.substr(file_cipher::head_size) != other.substr(file_cipher::head_size));
  CHECK(*cipher->unseal(one, "f") == a_secret);
  CHECK(cipher->unseal(one.substr(0, file_cipher::head_size - 1), "f")->empty());
}

TEST_CASE("file cipher: a file that it can't read is named, with the reason") {
  const with_keys cipher({key_one}), other({key_two});
  auto sealed = *cipher->seal(a_secret);
  const auto unknown = other->unseal(sealed, "000007.sst");
  REQUIRE_FALSE(unknown);
  CHECK(unknown.error().code == "encryption_key_unknown");
  CHECK(unknown.error().context == "000007.sst");
  CHECK(cipher->unseal(bytes(100, 'x'), "f").error().code == "data_not_encrypted");
  for (const std::size_t at : {8, 16, 30, 45, 61}) {
    auto damaged = sealed;
    damaged[at] ^= 1;
    CHECK(cipher->unseal(damaged, "f").error().code == "file_head_damaged");
  }
}

TEST_CASE("file cipher: a file of keys may have remarks; what is no key is named by its line") {
  CHECK(*file_cipher::read_keys("") == nullptr);
  const scratch_folder folder;
  spill(folder.path + "/keys", "# the shop's\n\n  " + key_two + "  # since May\r\n" + key_one + "\n");
  REQUIRE(file_cipher::read_keys(folder.path + "/keys"));
  spill(folder.path + "/keys", "# as old Macs wrote it\r" + key_one + "\r");
  REQUIRE(file_cipher::read_keys(folder.path + "/keys"));
  CHECK(refusal_of_keys("").code == "key_file_unusable");
  CHECK(refusal_of_keys("# none\n").message.find("contains no key") != std::string::npos);
  CHECK(refusal_of_keys(key_one + "\n" + key_one.substr(1) + "\n").message.find("line 2") != std::string::npos);
  CHECK(refusal_of_keys(key_one + "00\n").message.find("line 1") != std::string::npos);
  CHECK(refusal_of_keys(std::string(64, 'x')).message.find("64 hexadecimal digits") != std::string::npos);
  CHECK(file_cipher::read_keys("/nowhere/keys").error().code == "key_file_unusable");
}

TEST_CASE("encrypted store: nothing of it can be read on the disk, in the log, in what is derived, or in a backup") {
  for (const bool encrypted : {false, true}) {
    CAPTURE(encrypted);
    const with_keys cipher({key_one});
    node n;
    if (encrypted) n.cipher = cipher.made;
    n.must_open();
    append_secret(n, 1);
    REQUIRE((*n.now.tables->open("rows"))->write({{"row", a_secret}}));
    const scratch_folder place;
    REQUIRE(back_up(n.now, place.path + "/backup", {}));
    append_secret(n, 2);
    CHECK(somewhere_in(n.folder.path + "/log", a_secret) == !encrypted);
    REQUIRE(n.now.close());
    n.now = {};
    CHECK(somewhere_in(n.folder.path + "/derived", a_secret) == !encrypted);
    CHECK(somewhere_in(n.folder.path, a_secret) == !encrypted);
    CHECK(somewhere_in(n.folder.path, "default/cart/ada") == !encrypted);
    CHECK(somewhere_in(place.path, a_secret) == !encrypted);
    n.must_open();
    CHECK(*(*n.now.tables->open("rows"))->get("row") == a_secret);
    CHECK(n.now.log->read(node::shard, log_index{1}, 1 << 20)->size() == 2);
  }
}

TEST_CASE(
    "encrypted store: without its key, or with one that it does not need, a folder is refused and stays as it is") {
  const with_keys one({key_one}), two({key_two});
  node n;
  n.cipher = one.made;
  n.must_open();
  n.fill(1, 3);
  n.now = {};
  n.cipher = {};
  CHECK(n.open().error().code == "data_encrypted");
  n.cipher = two.made;
  CHECK(n.open().error().code == "encryption_key_unknown");
  n.cipher = one.made;
  n.must_open();
  n.check_log(3);

  node plain;
  plain.must_open();
  plain.fill(1, 3);
  plain.now = {};
  plain.cipher = one.made;
  CHECK(plain.open().error().code == "data_not_encrypted");
  plain.cipher = {};
  plain.must_open();
  plain.check_log(3);
}

TEST_CASE(
    "encrypted store: a new first key is what new files are encrypted with, the old ones are read with the old one") {
  const with_keys one({key_one}), both({key_two, key_one}), two({key_two});
  node n;
  n.cipher = one.made;
  n.must_open();
  n.fill(1, 3);
  REQUIRE(n.now.close());
  n.now = {};
  n.cipher = both.made;
  n.must_open();
  n.fill(4, 6);
  REQUIRE(n.now.close());
  n.now = {};
  n.must_open();
  n.check_log(6);
  n.now = {};
  n.cipher = two.made;
  const auto opened = n.open();
  REQUIRE_FALSE(opened);
  CHECK(opened.error().code == "encryption_key_unknown");
}

TEST_CASE(
    "encrypted store: a log that is torn anywhere, in the head of its file too, opens with the writes that are whole") {
  const with_keys cipher({key_one});
  node n;
  n.cipher = cipher.made;
  n.must_open();
  n.fill(1, 6);
  n.kill();
  n.forget_inventory();
  const auto wal = fs::path(files(n.log(), ".log").back()).filename();
  const auto size = fs::file_size(fs::path(n.log()) / wal);
  std::uint64_t before = 0;
  for (std::size_t kept = 0; kept <= size; kept += kept < 80 ? 1 : 43) {
    CAPTURE(kept);
    const scratch_folder copy;
    fs::copy(n.folder.path, copy.path, fs::copy_options::recursive | fs::copy_options::overwrite_existing);
    fs::resize_file(fs::path(copy.path) / "log" / wal, kept);
    auto opened =
        open_rocks_store({.folder = copy.path, .shards = 4, .on_commit = {}, .on_note = {}, .cipher = cipher.made});
    INFO((opened ? std::string() : describe(opened.error())));
    REQUIRE(opened);
    const auto last = opened->log->bounds(node::shard).last.value;
    CHECK(last >= before);
    CHECK(opened->log->read(node::shard, log_index{1}, 1 << 20)->size() == last);
    before = last;
  }
  CHECK(before >= 5);
}

TEST_CASE("encrypted store: opens after the first write to a log file failed, and the node was then stopped") {
  const with_keys cipher({key_one});
  for (const auto failing : {fault_disk::step::write, fault_disk::step::sync}) {
    std::atomic<bool> failed = false;
    node n;
    n.cipher = cipher.made;
    n.must_open();
    n.fill(1, 3);
    REQUIRE(n.now.close());
    n.now = {};
    n.must_open();
    n.disk.set_judge([failing, &failed](const fault_disk::event& e) -> fault_disk::verdict {
      if (e.what != failing || !e.path.ends_with(".log") || e.path.find("/log/") == e.path.npos ||
          failed.exchange(true))
        return {};
      return {std::make_error_code(std::errc::no_space_on_device), 17};
    });
    n.append(4);
    CHECK(n.heard.wait_for_failure().why.code == "disk_full");
    n.now.close().has_value();
    n.now = {};
    n.heard.forget();
    n.disk.set_judge({});
    n.must_open();
    n.check_log(3);
    n.fill(4, 5);
  }
}

TEST_CASE("encrypted store: a log file of zeros, as earlier versions left it after a failed write, is an empty one") {
  const with_keys cipher({key_one});
  node n;
  n.cipher = cipher.made;
  n.must_open();
  n.fill(1, 3);
  REQUIRE(n.now.close());
  n.now = {};
  spill(n.log() + "/900000.log", bytes(file_cipher::head_size, '\0'));
  n.must_open();
  n.check_log(3);
  n.fill(4, 5);
}

TEST_CASE("encrypted store: corruption in front of acknowledged writes is found as in the clear") {
  const with_keys cipher({key_one});
  node n;
  n.cipher = cipher.made;
  n.must_open();
  n.fill(1, 6);
  n.kill();
  const auto wal = files(n.log(), ".log").back();
  flip(wal, fs::file_size(wal) / 2);
  CHECK(n.open().error().code == "journal_corrupt");
}

TEST_CASE("encrypted backup: it is verified and restored with its key, and with no other") {
  const with_keys one({key_one}), two({key_two});
  backed_up n(one.made);
  n.write_some(40);
  n.write_during_flushes();
  n.must_back_up();
  backup_task with;
  CHECK(verify_backup(n.target, with).error().code == "data_encrypted");
  with.cipher = two.made;
  CHECK(verify_backup(n.target, with).error().code == "encryption_key_unknown");
  with.cipher = one.made;
  const auto seen = verify_backup(n.target, with);
  INFO((seen ? std::string() : describe(seen.error())));
  REQUIRE(seen);

  restored r;
  r.cipher = one.made;
  restore_options how;
  how.task = with;
  const auto plan = restore(n.target, r.folder, how);
  INFO((plan ? std::string() : describe(plan.error())));
  REQUIRE(plan);
  r.open();
  for (const auto shard : {node::shard, node::other})
    check_same(n.whole(shard), r.whole(shard), plan->shards[shard.value].last.value);
  CHECK(r.has(20));
}

}  // namespace bv::storage
