#include "storage/holdings/restored_part.hpp"

#include "storage/journal.hpp"

namespace bv::storage {

result<restored_part> read_restored_part(journal& log) {
  BV_ASSIGN(const auto count, log.read_cursor(part_count_cursor, {}));
  if (count.value == 0) return restored_part{};
  BV_ASSIGN(const auto number, log.read_cursor(part_number_cursor, {}));
  BV_ASSIGN(const auto fingerprint, log.read_cursor(part_fingerprint_cursor, {}));
  BV_ASSIGN(const auto state, log.read_hard_state({}));
  return restored_part{static_cast<std::uint16_t>(number.value), static_cast<std::uint16_t>(count.value),
                       fingerprint.value, state.term};
}

result<void> check_not_a_part(journal& log) {
  BV_ASSIGN(const auto part, read_restored_part(log));
  if (part.count == 0) return {};
  return failure(error_kind::conflict, "restored_part",
                 "this data directory has only part " + part.text() +
                     " of a restore; start it as a seed of a cluster together with the other parts, or restore "
                     "again without --part",
                 "[node] data_dir");
}

result<void> complete_restored_part(journal& log, std::uint16_t shard_count, term_number term) {
  BV_ASSIGN(const auto part, read_restored_part(log));
  if (part.count == 0) return {};
  for (shard_id shard; shard.value < shard_count; shard = shard.next()) {
    BV_ASSIGN(const auto state, log.read_hard_state(shard));
    if (state.term < term) BV_TRY(log.write_hard_state(shard, {term, 0}));
  }
  for (const auto* name : {part_count_cursor, part_number_cursor, part_fingerprint_cursor})
    log.write_cursor(name, {}, {});
  return log.sync_cursor_page({}, 0).map([](const auto&) {});
}

}  // namespace bv::storage
