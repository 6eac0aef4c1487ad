#include "storage/cached_table.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <map>

namespace bv::storage {
namespace {

/// Rows in a map; counts the reads, and lets something happen between a read and its answer.
class counting_table final : public table {
 public:
  std::map<bytes, bytes, std::less<>> rows;
  bool full = false;
  mutable int reads = 0;
  mutable std::function<void()> after_read;

  result<void> write_borrowed(std::span<const borrowed_write> changes) override {
    if (full) return failure(error_kind::unavailable, "disk_full", "no room");
    for (const auto& change : changes)
      if (change.value)
        rows.insert_or_assign(bytes(change.key), bytes(*change.value));
      else
        rows.erase(bytes(change.key));
    return {};
  }
  result<std::optional<bytes>> get(bytes_view key) const override {
    ++reads;
    const auto found = rows.find(key);
    auto answer = found == rows.end() ? std::nullopt : std::optional(found->second);
    if (after_read) std::exchange(after_read, nullptr)();
    return answer;
  }
  result<void> scan(bytes_view, bytes_view, bool,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    for (const auto& [key, value] : rows) visit(key, value);
    return {};
  }
};

struct world {
  std::shared_ptr<counting_table> behind = std::make_shared<counting_table>();
  std::unique_ptr<table> cached = make_cached_table(behind, 64 << 10);
  std::optional<bytes> get(bytes_view key) {
    auto found = cached->get(key);
    REQUIRE(found.has_value());
    return *found;
  }
};

}  // namespace

TEST_CASE("cached table: a row is read once, and what is written to it is known from then on") {
  world w;
  REQUIRE(w.cached->write({{"mug", "3"}, {"pen", "7"}}));
  CHECK(w.get("mug") == "3");
  CHECK(w.get("mug") == "3");
  CHECK(w.behind->reads == 1);
  REQUIRE(w.cached->write({{"mug", "2"}}));
  CHECK(w.get("mug") == "2");
  CHECK(w.get("pen") == "7");
  CHECK(w.behind->reads == 2);
  REQUIRE(w.cached->write({{"mug", {}}}));
  CHECK_FALSE(w.get("mug").has_value());
  CHECK(w.behind->reads == 2);
}

TEST_CASE("cached table: that a row is missing is read once too") {
  world w;
  CHECK_FALSE(w.get("mug").has_value());
  CHECK_FALSE(w.get("mug").has_value());
  REQUIRE(w.cached->write({{"mug", "3"}}));
  CHECK(w.get("mug") == "3");
  CHECK(w.behind->reads == 1);
}

TEST_CASE("cached table: what could not be written is not answered") {
  world w;
  REQUIRE(w.cached->write({{"mug", "3"}}));
  CHECK(w.get("mug") == "3");
  w.behind->full = true;
  CHECK_FALSE(w.cached->write({{"mug", "2"}}));
  CHECK(w.get("mug") == "3");
}

TEST_CASE("cached table: a row that was read before a write and answered after it is not kept") {
  world w;
  REQUIRE(w.cached->write({{"mug", "3"}}));
  w.behind->after_read = [&] { REQUIRE(w.cached->write({{"mug", "2"}})); };
  CHECK(w.get("mug") == "3");
  CHECK(w.get("mug") == "2");
}

TEST_CASE("cached table: it holds a bounded number of bytes") {
  world w;
  const bytes large(4 << 10, 'x');
  for (int i = 0; i < 200; ++i) REQUIRE(w.cached->write({{"row" + std::to_string(i), large}}));
  const auto read_all = [&] {
    w.behind->reads = 0;
    for (int i = 0; i < 200; ++i) CHECK(w.get("row" + std::to_string(i)) == large);
    return w.behind->reads;
  };
  CHECK(read_all() == 200);
  CHECK(read_all() > 100);  // 800 KiB of rows in 64 KiB
}

TEST_CASE("cached table: a scan sees what is behind") {
  world w;
  REQUIRE(w.cached->write({{"a", "1"}, {"b", "2"}}));
  std::size_t seen = 0;
  REQUIRE(w.cached->scan("", "", false, [&](bytes_view, bytes_view) { return ++seen, true; }));
  CHECK(seen == 2);
}

}  // namespace bv::storage
