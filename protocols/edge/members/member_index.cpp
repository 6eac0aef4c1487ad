// The order of reads matters: first the position of the rows, then the rows, then the log from that position. The rows
// may have moved on in between, which is harmless because a repeated change has no effect.
#include "protocols/edge/members/member_index.hpp"

#include <algorithm>
#include <utility>

#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

/// A stream that knows less than this is loaded from the rows again, which is cheaper than reading the log.
constexpr std::uint64_t replayed_events_max = 4096;
constexpr std::size_t replay_page_size_bytes_max = std::size_t{256} << 10;
/// A replica sends only the changes that it finds, and each page takes a round trip.
constexpr std::size_t remote_replay_size_bytes_max = std::size_t{4} << 20;

result<void> check_membership_count(const stream_membership& stream) {
  if (!stream.is_too_large()) return {};
  return failure(error_kind::too_large, "too_many_memberships",
                 stream.principal() + " is or was a member of more than " +
                     std::to_string(stream_membership::entities_max) + " entities; subscribe to single entities");
}

}  // namespace

member_index::member_index(std::shared_ptr<const runtime::projection_view> rows, runtime::event_log& log,
                           std::span<const schema::aggregate_contract* const> contracts)
    : log_(log),
      rules_(contracts),
      table_(std::move(rows), "members", runtime::members_projection::revision_key, rules_.revision()),
      interests_(rules_.interests()),
      complete_through_(log.shard_count()) {}

result<void> member_index::load_rows(stream_membership& stream) const {
  using runtime::members_projection;
  if (const auto& entity = stream.entity()) {
    for (const auto principal : {std::string_view(stream.principal()), runtime::any_principal}) {
      BV_ASSIGN(const auto row, table_.rows().get(members_projection::key(*entity, principal)));
      if (row) stream.restore(*entity, principal, runtime::membership_periods::decode(*row));
    }
    return {};
  }
  const auto prefix = members_projection::key_prefix(stream.tenant(), stream.principal());
  auto until = prefix;
  ++until.back();
  BV_TRY(table_.rows().scan(prefix, until, false, [&](bytes_view key, bytes_view row) {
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
    const auto size_bytes = log_.holds(shard) ? replay_page_size_bytes_max : remote_replay_size_bytes_max;
    BV_ASSIGN(const auto page, log_.read(shard, known, size_bytes, interests_));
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
  BV_TRY(table_.check_revision());
  const auto shard_count = log_.shard_count();
  // A stream of one entity needs nothing of the other shards.
  const std::uint16_t first = stream.entity() ? runtime::shard_of(*stream.entity(), shard_count).value : 0;
  const std::uint16_t until = stream.entity() ? static_cast<std::uint16_t>(first + 1) : shard_count;
  runtime::log_cursor position{std::vector(shard_count, runtime::membership_periods::open_end)};
  for (auto shard = first; shard < until; ++shard) {
    const storage::shard_id id{shard};
    const storage::event_offset known{complete_through_[shard].load()};
    BV_ASSIGN(position.offsets[shard], table_.position(id, known, log_.end(id)));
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
