// covers: runtime/read_models/page_rows.cpp
#include "runtime/read_models/row_buffer.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <mutex>
#include <thread>

#include "runtime/common/rows.hpp"
#include "runtime/random.hpp"
#include "runtime/read_models/page_rows.hpp"
#include "storage/memory_store.hpp"

namespace bv::runtime {
namespace {

using row_list = std::vector<std::pair<bytes, bytes>>;

/// A table in memory that counts what is written, and can fail.
struct observed_table final : storage::table {
  result<void> write_borrowed(std::span<const storage::borrowed_write> changes) override {
    const std::lock_guard lock(mutex);
    written += changes.size();
    BV_TRY(rows->write_borrowed(changes));
    if (reports_error) return failure(error_kind::unavailable, "disk_full", "no space");
    return {};
  }
  result<std::optional<bytes>> get(bytes_view key) const override { return rows->get(key); }
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    if (before_scan) std::exchange(before_scan, nullptr)();
    const std::lock_guard lock(mutex);
    return rows->scan(from, until, reverse, visit);
  }

  storage::memory_disk disk{1};
  storage::store store = storage::open_memory_store(disk).value();
  std::shared_ptr<storage::table> rows = store.tables->open("rows").value();
  std::size_t written = 0;
  bool reports_error = false;
  mutable std::function<void()> before_scan;
  mutable std::recursive_mutex mutex;
};

struct text_row final : decoded_row {
  explicit text_row(bytes content) : text(std::move(content)) {}
  [[nodiscard]] bytes to_bytes() const override {
    ++encodings;
    return text;
  }
  [[nodiscard]] std::size_t size_bytes() const override { return sizeof(*this); }

  bytes text;
  mutable int encodings = 0;
};

struct appended_text {
  bytes text;
};
bytes encode(const appended_text& row) { return row.text; }
result<void> decode(bytes_view data, appended_text& row) {
  row.text = data;
  return {};
}

struct buffer_world {
  std::shared_ptr<observed_table> stored = std::make_shared<observed_table>();
  row_buffer buffer{stored};
  page_rows page{buffer};
};

/// Calls `between` after each row.
template <class Table>
row_list scan_rows(const Table& table, bytes_view from = "", bytes_view until = "", bool reverse = false,
                   std::size_t count_max = 1000, const std::function<void()>& between = {}) {
  row_list rows;
  const auto scanned = table.scan(from, until, reverse, [&](bytes_view key, bytes_view value) {
    rows.emplace_back(key, value);
    if (between) between();
    return rows.size() < count_max;
  });
  REQUIRE(scanned);
  return rows;
}

/// Makes the same random changes to a buffer and to a map.
struct random_pages : buffer_world {
  explicit random_pages(std::uint64_t seed) : random(seed) {}

  bytes any_key() { return bytes(1, static_cast<char>(0x7a + random.below(12))); }  // on both sides of the sign bit

  void change_row(std::map<bytes, bytes>& rows) {
    const auto key = any_key();
    const auto value = std::to_string(random.next());
    const auto kind = random.below(5);
    if (kind < 2) {
      page.remove(key);
      rows.erase(key);
      CHECK_FALSE(page.get(key).value().has_value());
      return;
    }
    if (kind == 2)
      page.put_decoded(key, std::make_shared<text_row>(value));
    else if (kind == 3 || rows.contains(key))
      page.put(key, value);
    else
      page.insert(key, value);
    rows[key] = value;
    CHECK(page.get(key).value() == value);
  }

  void step() {
    auto rows = expected;
    for (auto count = random.below(5); count > 0; --count) change_row(rows);
    CHECK((scan_rows(page) == row_list(rows.begin(), rows.end())));
    const auto from = any_key();
    CHECK((scan_rows(page, from, "", true) == row_list(rows.rbegin(), std::reverse_iterator(rows.lower_bound(from)))));
    if (random.below(8) == 0) return page.discard();
    page.commit();
    expected = rows;
    if (random.below(6) != 0) return;
    stored->reports_error = random.below(3) == 0;
    const auto written_before = stored->written;
    const bool failed = !buffer.flush().has_value();
    CHECK(failed == (stored->reports_error && stored->written > written_before));  // no changes, no write
    CHECK((scan_rows(*stored->rows) == row_list(expected.begin(), expected.end())));
  }

  random_source random;
  std::map<bytes, bytes> expected;
};

}  // namespace

TEST_CASE("row buffer: reads and scans equal those of a map, also while pages are committed and flushed") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    random_pages world(seed);
    for (int round = 0; round < 100; ++round) {
      world.step();
      const auto from = world.random.below(3) == 0 ? bytes() : world.any_key();
      const auto until = world.random.below(3) == 0 ? bytes() : world.any_key();
      const bool reverse = world.random.below(2) == 0;
      const std::size_t count_max = 1 + world.random.below(12);
      row_list wanted;
      for (const auto& [key, value] : world.expected)
        if (key >= from && (until.empty() || key < until)) wanted.emplace_back(key, value);
      if (reverse) std::ranges::reverse(wanted);
      wanted.resize(std::min(wanted.size(), count_max));
      const auto scanned = scan_rows(world.buffer, from, until, reverse, count_max, [&] { world.step(); });
      REQUIRE((scanned == wanted));
      const auto found = world.expected.find(from);
      CHECK(world.buffer.get(from).value().value_or("") == (found == world.expected.end() ? bytes() : found->second));
    }
  }
}

TEST_CASE("row buffer: a row is written and encoded once, and one that is inserted and removed is never written") {
  buffer_world world;
  const auto first = std::make_shared<text_row>("pending"), last = std::make_shared<text_row>("paid");
  world.page.put_decoded("order", first);
  world.page.insert("pending/order", "");
  world.page.commit();
  CHECK(world.page.find_decoded("order").row.get() == first.get());
  world.page.put_decoded("order", last);
  world.page.remove("pending/order");
  world.page.commit();
  REQUIRE(world.buffer.flush());
  CHECK(world.stored->written == 1);
  CHECK(first->encodings == 0);
  CHECK(last->encodings == 1);
  CHECK(world.buffer.get("order").value() == "paid");
}

TEST_CASE("row buffer: a page changes its own decoded rows in place, and never one that readers have") {
  buffer_world world;
  const auto append = [&](bytes_view text) {
    REQUIRE(common::change_row<appended_text>(world.page, "row", [&](appended_text& row) { row.text += text; }));
    return world.page.find_decoded("row").row;
  };
  const auto first = append("a");
  CHECK(world.page.get("row").value() == "a");
  CHECK(append("b").get() == first.get());
  world.page.commit();
  append("lost");
  CHECK(world.buffer.get("row").value() == "ab");
  world.page.discard();
  append("c");
  world.page.commit();
  CHECK(world.buffer.get("row").value() == "abc");
}

TEST_CASE("key buffer: equals row_key() at any length") {
  for (std::size_t size = 0; size < 300; ++size) {
    const bytes part(size, 'x');
    CHECK(bytes(common::key_buffer('k', {"tenant", part, "", "id"}).view()) ==
          common::row_key('k', {"tenant", part, "", "id"}));
  }
}

TEST_CASE("row buffer: a scan that a flush overtakes starts again") {
  buffer_world world;
  REQUIRE(world.buffer.write({{"pending/order", "1"}}));
  world.stored->before_scan = [&] {
    REQUIRE(world.buffer.write({{"pending/order", std::nullopt}, {"paid/order", "1"}}));
    REQUIRE(world.buffer.flush());
  };
  CHECK((scan_rows(world.buffer) == row_list{{"paid/order", "1"}}));
}

TEST_CASE("row buffer: its size includes what decoded rows have read and received, and is zero after a flush") {
  buffer_world world;
  const bytes large(10'000, 'x');
  for (int i = 0; i < 3; ++i) REQUIRE(world.buffer.write({{"row", large}}));
  CHECK(world.buffer.size_bytes() > large.size());
  CHECK(world.buffer.size_bytes() < 2 * large.size());
  REQUIRE(world.buffer.flush());
  CHECK(world.buffer.size_bytes() == 0);
  world.page.begin_event(large.size());
  world.page.put_decoded("row", std::make_shared<text_row>(world.page.get("row").value().value_or("") + large));
  world.page.commit();
  CHECK(world.buffer.size_bytes() > 2 * large.size());
}

TEST_CASE("row buffer: another thread always finds a row that moves between keys, exactly once") {
  buffer_world world;
  world.page.insert("0", "row");
  world.page.commit();
  std::atomic<bool> finished = false;
  int wrong_scans = 0;
  std::thread reader([&] {
    while (!finished) {
      int count = 0;
      const auto scanned = world.buffer.scan("", "", false, [&](bytes_view, bytes_view) { return ++count > 0; });
      if (scanned ? count != 1 : scanned.error().code != "overloaded") ++wrong_scans;
    }
  });
  for (int i = 1; i <= 2000; ++i) {
    world.page.remove(std::to_string((i - 1) % 7));
    world.page.insert(std::to_string(i % 7), "row");
    world.page.commit();
    if (i % 10 == 0) CHECK(world.buffer.flush());
  }
  finished = true;
  reader.join();
  CHECK(wrong_scans == 0);
}

}  // namespace bv::runtime
