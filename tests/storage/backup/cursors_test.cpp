#include "storage/backup/cursors.hpp"

#include "tests/storage/backup/backups.hpp"

namespace bv::storage {
namespace {

/// One event a minute for an hour. A subscription keeps up for 5 minutes, stalls, and keeps up from minute 45 on.
struct stalled_subscription : backed_up {
  explicit stalled_subscription(duration step = std::chrono::minutes{1}) {
    step_ns = step.count();
    cursor_writer writer(*now.log, [this] { return timestamp{now_ns + 1}; });
    for (std::uint64_t minute = 1; minute <= 60; ++minute) {
      write(shard, 1);
      if (minute <= 5 || minute >= 45) writer.write("money", shard, event_offset{minute});
    }
  }

  std::uint64_t cursor_after_restore(std::optional<std::int64_t> minute) const {
    restore_options options;
    if (minute) options.until = timestamp{*minute * step_ns};
    restored copy;
    REQUIRE(restore(target, copy.folder, options));
    copy.open();
    return copy.now.log->read_cursor("money", shard)->value;
  }
};

}  // namespace

TEST_CASE("restored cursors: a point in time gets the cursor of that time, however long the subscription lagged") {
  stalled_subscription source;
  source.must_back_up();
  CHECK(source.cursor_after_restore(40) == 5);
  CHECK(source.cursor_after_restore(50) == 50);
}

TEST_CASE("restored cursors: the history from before a node held the shard is not used") {
  stalled_subscription source;
  note_shard_held(*source.now.log, node::shard, timestamp{43 * source.step_ns});
  source.write(node::other, 1);
  source.must_back_up();
  CHECK(source.cursor_after_restore(40) == 30);
  CHECK(source.cursor_after_restore(50) == 50);
}

TEST_CASE("restored cursors: a restored log has no feeds") {
  const auto restored = restored_cursors({{"replication/feed/end", node::shard, event_offset{2}}},
                                         std::vector<restored_shard>(4, {log_index{9}, event_offset{9}, {}}), {});
  CHECK(restored.at(0).offset.value == 0);
}

TEST_CASE("restored cursors: work that was finished a second earlier is not repeated") {
  stalled_subscription source(std::chrono::seconds{1});
  source.must_back_up();
  CHECK(source.cursor_after_restore(57) == 57);
}

TEST_CASE("restored cursors: the cursors of a cut apply only if the whole cut is restored") {
  stalled_subscription source;
  auto options = backed_up::options();
  options.through = {{}, log_index{50}, {}, {}};
  options.cut = {timestamp{50 * source.step_ns}, options.through, {{"money", node::shard, event_offset{48}}}};
  source.must_back_up(options);
  CHECK(read_manifest(source.target)->cut == options.cut);
  CHECK(source.cursor_after_restore({}) == 48);
  CHECK(source.cursor_after_restore(40) == 5);
}

TEST_CASE("restored cursors: retention looks for state records again, and deployment marks stay") {
  const auto restored_value = [](const std::string& name, std::uint64_t value, std::optional<timestamp> dropped_from) {
    const restored_shard end{log_index{10}, event_offset{20}, term_number{1}};
    return restored_cursors({{name, {}, event_offset{value}}}, {end}, dropped_from).front().offset.value;
  };
  CHECK(restored_value("retention/states/cart", 8, {}) == 8);
  CHECK(restored_value("retention/states/cart", 8, timestamp{1}) == 0);
  CHECK(restored_value("retention/dropped/cart", 8, timestamp{1}) == 8);
  CHECK(restored_value("retention/dropped/cart", 11, timestamp{1}) == 0);
  CHECK(restored_value("deployed/money", 99, timestamp{1}) == 99);
  CHECK(restored_value("money", 99, timestamp{1}) == 20);
}

}  // namespace bv::storage
