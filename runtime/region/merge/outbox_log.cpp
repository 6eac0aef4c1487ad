#include "runtime/region/merge/outbox_log.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/contract.hpp"
#include "base/trace_context.hpp"
#include "runtime/entities/entity.hpp"

namespace bv::runtime::region {
namespace {

hash128_value content_hash(const logged_event& event) { return hash128(event.entity.text() + " " + event.payload); }

std::size_t pending_size_bytes(const logged_event& event) {
  constexpr std::size_t overhead_bytes = 768;  // the event's other fields, and its index entries
  return event.payload.size() + overhead_bytes;
}

}  // namespace

outbox_log::outbox_log(environment env, const type_list& mergeable, std::uint64_t confirmed)
    : env_(std::move(env)), mirror_cursor_(ends_of(env_.mirror)), local_cursor_{confirmed}, confirmed_(confirmed) {
  interests_.reserve(mergeable.size());
  for (const auto& type : mergeable) {
    auto& interest = interests_.emplace_back(event_interest{type->contract().name()});
    for (const auto& event : type->contract().events())
      if (event.mergeable) interest.ordinals.push_back(event.ordinal);
  }
}

result<void> outbox_log::catch_up() {
  const auto mirror_time = env_.mirror_time();
  BV_TRY(read_mirror());
  BV_TRY(read_local());
  // Only now, because read_mirror() has then seen the imports that these confirmations cover.
  for (; !confirmations_.empty() && confirmations_.front().mirror_time <= mirror_time; confirmations_.pop_front())
    drop_through(confirmations_.front().through);
  return {};
}

result<void> outbox_log::read_mirror() {
  auto ends = ends_of(env_.mirror);
  if (ends.offsets == mirror_cursor_.offsets) return {};
  if (interests_.empty() || (records_.empty() && total_of(ends) > total_of(mirror_cursor_) + mirrored_events_max)) {
    mirror_cursor_ = std::move(ends);
    return {};
  }
  for (std::uint16_t shard = 0; shard < env_.mirror.shard_count(); ++shard)
    for (auto& cursor = mirror_cursor_.offsets[shard]; cursor < ends.offsets[shard];) {
      BV_ASSIGN(const auto page,
                env_.mirror.read_kept(storage::shard_id{shard}, cursor, page_size_bytes_max, interests_));
      for (const auto& event : page.events) on_mirrored(event);
      cursor = page.through;
      if (page.at_end) break;
    }
  return {};
}

void outbox_log::on_mirrored(const logged_event& event) {
  const auto hash = content_hash(event);
  if (const auto found = by_content_.lower_bound(hash); found != by_content_.end() && found->first == hash) {
    entities_.at(event.entity).mirror_version_min = event.version;
    return remove(found->second);
  }
  if (mirrored_versions_.insert_or_assign(hash, event.version).second) mirrored_order_.push_back(hash);
  if (mirrored_order_.size() <= mirrored_events_max) return;
  mirrored_versions_.erase(mirrored_order_.front());
  mirrored_order_.pop_front();
}

result<void> outbox_log::read_local() {
  while (local_cursor_ < env_.local.end(outbox_shard)) {
    // A node that was away gets a log without the records that the others have released.
    BV_ASSIGN(auto page, env_.local.read_kept(outbox_shard, local_cursor_, page_size_bytes_max, {}));
    for (auto& event : page.events) {
      const auto offset = event.offset;
      if (event.entity == outbox_progress_key()) {
        BV_TRY(add_progress(event));
      } else if (auto seen = parse_outbox_correlation(event.correlation)) {
        if (!has_causes(seen->mirror_time)) return {};
        event.correlation = std::move(seen->correlation);
        add(std::move(event));
      }
      local_cursor_ = offset;
    }
    local_cursor_ = page.through;
    if (page.at_end) break;
  }
  return {};
}

result<void> outbox_log::add_progress(const logged_event& event) {
  outbox::event decoded;
  BV_TRY(outbox::contract::decode(event.payload, decoded));
  if (const auto* const progress = std::get_if<outbox::confirmed>(&decoded)) {
    confirmed_ = progress->through;
    confirmed_time_ = progress->mirror_time;
    confirmations_.push_back(*progress);
  }
  return {};
}

bool outbox_log::has_causes(timestamp mirror_time) {
  if (mirror_time > causes_waived_ && mirror_time > env_.mirror_time()) {
    const auto now = env_.time.now();
    const auto since = blocked_since_.value_or(now);
    blocked_since_ = since;
    if (now >= since && now < since + cause_wait_max) return false;
    causes_waived_ = mirror_time;
  }
  blocked_since_.reset();
  return true;
}

/// A batch has at most one record of an entity, because each append expects the version of a committed one.
void outbox_log::add(logged_event event) {
  const auto outbox_version = std::exchange(event.version, 0);
  const auto added = std::make_shared<const logged_event>(std::move(event));
  const auto* const previous = records_.empty() ? nullptr : records_.back().back().get();
  if (!previous || previous->entity != added->entity || previous->stamp != added->stamp) records_.emplace_back();
  records_.back().push_back(added);
  size_bytes_ += pending_size_bytes(*added);

  pin(added->entity);
  auto& entry = entities_.at(added->entity);
  entry.version = outbox_version;
  const auto hash = content_hash(*added);
  if (const auto mirrored = mirrored_versions_.find(hash); mirrored != mirrored_versions_.end()) {
    entry.mirror_version_min = std::max(entry.mirror_version_min, mirrored->second);
  } else {
    entry.events.emplace(added->offset.value, added);
    by_content_.emplace(hash, added);
    env_.pending.add(added);
    env_.on_pending(*added);
  }
  unpin(added->entity);
}

void outbox_log::drop_through(std::uint64_t offset) {
  for (; !records_.empty() && records_.front().back()->offset.value <= offset; records_.pop_front())
    for (const auto& event : records_.front()) {
      size_bytes_ -= pending_size_bytes(*event);
      remove(event);
    }
  env_.pending.drop_through(storage::event_offset{offset});
  released_ = offset;
}

void outbox_log::remove(const pending_events::event_ptr& event) {
  const auto entry = entities_.find(event->entity);
  if (entry == entities_.end() || entry->second.events.erase(event->offset.value) == 0) return;
  entry->second.cached.reset();
  if (entry->second.events.empty() && entry->second.pins == 0) entities_.erase(entry);
  const auto [first, last] = by_content_.equal_range(content_hash(*event));
  by_content_.erase(std::find_if(first, last, [&](const auto& indexed) { return indexed.second == event; }));
}

void outbox_log::unpin(const entity_key& entity) {
  auto& entry = entities_.at(entity);
  if (--entry.pins == 0 && entry.events.empty()) entities_.erase(entity);
}

result<std::optional<entity_view>> outbox_log::with_pending(const aggregate_type& type, const entity_key& entity,
                                                            entity_view base) {
  auto& entry = entities_.at(entity);
  if (base.version < entry.mirror_version_min) return std::nullopt;
  if (entry.events.empty() || base.deleted) return base;
  auto evolved = std::exchange(entry.cached, std::nullopt).value_or(evolved_state{});
  if (evolved.through == 0 || evolved.base_version != base.version) evolved = {base.version, 0, base};
  if (const auto first = entry.events.upper_bound(evolved.through); first != entry.events.end()) {
    BV_ASSIGN(const auto state, type.decode(evolved.view.state));
    for (auto next = first; next != entry.events.end(); ++next) {
      BV_TRY(replay_event(type, entity, ++evolved.view.version, *state, next->second->payload));
      evolved.through = next->first;
    }
    evolved.view.state = type.encode(*state);
  }
  base.version = evolved.view.version;
  base.state = evolved.view.state;
  entry.cached = std::move(evolved);
  return base;
}

std::optional<importer::numbered_record> outbox_log::record_after(std::uint64_t position) const {
  const auto position_of = [](const event_list& events) { return events.back()->offset.value; };
  const auto found = std::ranges::upper_bound(records_, std::max(position, confirmed_), {}, position_of);
  if (found == records_.end()) return std::nullopt;
  const auto& first = *found->front();
  // Without the tracestate: the primary is upgraded last, and version 0.3 cannot process it.
  const std::string traceparent(traceparent_in(first.trace));
  import_record record{first.entity.text(), {}, first.at, first.principal, traceparent, first.correlation};
  record.events.reserve(found->size());
  for (const auto& event : *found) record.events.push_back({event->ordinal, event->payload});
  return importer::numbered_record{position_of(*found), std::move(record)};
}

}  // namespace bv::runtime::region
