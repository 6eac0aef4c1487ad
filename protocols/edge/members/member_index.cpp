// The order of reads matters: first the position of the rows, then the rows, then the log from that position. The rows
// may have moved on in between, which is harmless because a repeated change has no effect.
#include "protocols/edge/members/member_index.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "runtime/read_models/cursor_key.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

/// Per shard. Requests fail while the read model is further behind. Its stored cursor may trail it by 10,000 events.
constexpr std::uint64_t members_lag_events_max = 30'000;
/// A stream that knows less than this is loaded from the rows again, which is cheaper than reading the log.
constexpr std::uint64_t replayed_events_max = 4096;
constexpr std::size_t replay_page_size_bytes_max = std::size_t{256} << 10;

error members_behind() {
  return {error_kind::unavailable,
          "read_models_behind",
          "this node's list of members is catching up; nothing was done, so retry",
          {},
          1000};
}

result<void> check_membership_count(const stream_membership& stream) {
  if (!stream.is_too_large()) return {};
  return failure(error_kind::too_large, "too_many_memberships",
                 stream.principal() + " is or was a member of more than " +
                     std::to_string(stream_membership::entities_max) + " entities; subscribe to single entities");
}

}  // namespace

member_index::member_index(std::shared_ptr<const runtime::projection_view> rows, runtime::event_log& log,
                           std::span<const schema::aggregate_contract* const> contracts)
    : rows_(std::move(rows)),
      log_(log),
      rules_(contracts),
      interests_(rules_.interests()),
      complete_through_(log.shard_count()) {}

/// After a change of the contracts, the old table is served until the new one is built.
result<void> member_index::check_revision() const {
  if (revision_matches_) return {};
  const bool rebuilding = rows_->status().rebuilding;
  const auto row = rows_->get(runtime::members_projection::revision_key);
  if (!row) return failure(row.error().kind == error_kind::unavailable ? members_behind() : row.error());
  if (*row ? **row != std::to_string(rules_.revision()) : rebuilding) return failure(members_behind());
  if (*row) revision_matches_ = true;
  return {};
}

result<storage::event_offset> member_index::position_of_rows(storage::shard_id shard) const {
  storage::event_offset position{complete_through_[shard.value].load()};
  const auto end = log_.end(shard);
  constexpr std::uint64_t cheap_replay_events_max = 16;  // costs less than reading the cursor's row
  if (position >= end || (position.value > 0 && end.value - position.value <= cheap_replay_events_max)) return position;
  BV_ASSIGN(const auto row, rows_->get(runtime::cursor_key(shard)));
  storage::event_offset stored;
  if (row) std::from_chars(row->data(), row->data() + row->size(), stored.value);
  position = std::max(position, stored);
  if (position.value + members_lag_events_max < end.value) return failure(members_behind());
  return position;
}

result<void> member_index::load_rows(stream_membership& stream) const {
  using runtime::members_projection;
  if (const auto& entity = stream.entity()) {
    for (const auto principal : {std::string_view(stream.principal()), runtime::any_principal}) {
      BV_ASSIGN(const auto row, rows_->get(members_projection::key(*entity, principal)));
      if (row) stream.restore(*entity, principal, runtime::membership_periods::decode(*row));
    }
    return {};
  }
  const auto prefix = members_projection::key_prefix(stream.tenant(), stream.principal());
  auto until = prefix;
  ++until.back();
  BV_TRY(rows_->scan(prefix, until, false, [&](bytes_view key, bytes_view row) {
    if (const auto entity = entity_key::parse(key.substr(prefix.size())))
      stream.restore(*entity, stream.principal(), runtime::membership_periods::decode(row));
    return !stream.is_too_large();
  }));
  return check_membership_count(stream);
}

result<bool> member_index::replay(stream_membership& stream, storage::shard_id shard) const {
  bool changed = false;
  auto& known = stream.known.offsets[shard.value];
  for (const auto end = log_.end(shard); known < end;) {
    BV_ASSIGN(const auto page, log_.read(shard, known, replay_page_size_bytes_max, interests_));
    for (const auto& event : page.events) {
      BV_ASSIGN(const auto changes, rules_.changes_of(event));
      stream.record(event.entity, event.offset, changes);
      changed = true;
    }
    known = page.through;
  }
  return changed;
}

result<void> member_index::load(stream_membership& stream) const {
  BV_TRY(check_revision());
  const auto shard_count = log_.shard_count();
  // A stream of one entity needs nothing of the other shards.
  const std::uint16_t first = stream.entity() ? runtime::shard_of(*stream.entity(), shard_count).value : 0;
  const std::uint16_t until = stream.entity() ? static_cast<std::uint16_t>(first + 1) : shard_count;
  runtime::log_cursor position{std::vector(shard_count, runtime::membership_periods::open_end)};
  for (auto shard = first; shard < until; ++shard) {
    BV_ASSIGN(position.offsets[shard], position_of_rows(storage::shard_id{shard}));
  }
  BV_TRY(load_rows(stream));
  stream.known = std::move(position);
  for (auto shard = first; shard < until; ++shard) {
    BV_ASSIGN(const bool changed, replay(stream, storage::shard_id{shard}));
    if (!changed) complete_through_[shard] = stream.known.offsets[shard].value;
  }
  return {};
}

result<member_status> member_index::find(const entity_key& entity, std::string_view principal) const {
  stream_membership found(entity, std::string(principal), {});
  BV_TRY(load(found));
  return member_status{found.is_member(entity, principal), found.is_member(entity, runtime::any_principal),
                       found.known.offsets[runtime::shard_of(entity, log_.shard_count()).value]};
}

result<void> member_index::refresh(stream_membership& stream, const runtime::log_cursor& needed) const {
  BV_TRY(check_membership_count(stream));
  if (stream.known.offsets.empty()) return load(stream);
  std::vector<storage::shard_id> behind;
  std::uint64_t missed_events = 0;
  for (std::uint16_t shard = 0; shard < log_.shard_count(); ++shard) {
    const auto known = stream.known.offsets[shard], end = log_.end(storage::shard_id{shard});
    if (known >= std::min(needed.offsets[shard], end)) continue;
    behind.push_back(storage::shard_id{shard});
    missed_events += end.value - known.value;
  }
  if (missed_events > replayed_events_max) return load(stream);
  for (const auto shard : behind) BV_TRY(replay(stream, shard));
  return {};
}

result<void> refresh_membership(const member_index* index, stream_membership* stream,
                                const runtime::log_cursor& needed) {
  return index && stream ? index->refresh(*stream, needed) : result<void>();
}

}  // namespace bv::edge
