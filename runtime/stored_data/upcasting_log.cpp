#include "runtime/stored_data/upcasting_log.hpp"

#include <algorithm>
#include <array>

#include "base/mutation.hpp"
#include "base/schema/contract.hpp"
#include "runtime/entities/upcast.hpp"

namespace bv::runtime {

upcasting_log::upcasting_log(event_log& stored, std::span<const std::shared_ptr<const aggregate_type>> types)
    : stored_(stored) {
  for (const auto& type : types)
    if (has_upcasters(*type)) types_.emplace(type->contract().name(), type.get());
}

const aggregate_type* upcasting_log::find_type(std::string_view name) const {
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : found->second;
}

result<void> upcasting_log::check_interests(const std::string& reader, std::span<const event_interest> wanted) const {
  for (const auto& interest : wanted) {
    const auto* const type = find_type(interest.type);
    if (!type) continue;
    const auto& events = type->contract().events();
    for (const auto ordinal : interest.ordinals)
      if (const auto current = current_ordinal(*type, ordinal); current != ordinal)
        return failure(error_kind::invalid, "event_replaced",
                       reader + " handles " + interest.type + "." + events[ordinal].name +
                           ", which has been replaced; handle " + events[current].name + " instead");
  }
  return {};
}

bool upcasting_log::may_convert(std::span<const event_interest> wanted) const {
  return std::ranges::any_of(types_, [&](const auto& type) { return runtime::wanted(wanted, type.first); });
}

std::vector<event_interest> upcasting_log::with_replaced(std::span<const event_interest> wanted) const {
  std::vector<event_interest> all(wanted.begin(), wanted.end());
  for (auto& interest : all) {
    const auto* const type = find_type(interest.type);
    if (!type || interest.ordinals.empty() || mutated("filter-misses-replaced-events")) continue;
    for (const auto& event : type->contract().events())
      if (event.replaced_by && interest.wants(interest.type, current_ordinal(*type, event.ordinal)))
        interest.ordinals.push_back(event.ordinal);
  }
  return all;
}

event_log::growth_handler upcasting_log::with_conversions(growth_handler grown) const {
  std::vector<std::pair<event_kinds, event_kinds>> conversions;
  for (const auto& [name, type] : types_)
    for (const auto& event : type->contract().events()) {
      if (!event.replaced_by) continue;
      const std::array stored{event_interest{name, {event.ordinal}}};
      const std::array current{event_interest{name, {current_ordinal(*type, event.ordinal)}}};
      conversions.emplace_back(event_kinds::of(stored), event_kinds::of(current));
    }
  if (conversions.empty() || mutated("dormant-reader-misses-replaced-event")) return grown;
  return [conversions, grown = std::move(grown)](storage::shard_id shard, const event_kinds& stored) {
    auto kinds = stored;
    for (const auto& [replaced, current] : conversions)
      if (stored.may_share(replaced)) kinds.add(current);
    grown(shard, kinds);
  };
}

result<event_page> upcasting_log::converted(result<event_page> page) const {
  if (!page) return page;
  for (auto& event : page->events) {
    const auto* const type = find_type(event.entity.type());
    const auto current = type ? current_ordinal(*type, event.ordinal) : event.ordinal;
    if (current == event.ordinal) continue;
    if (auto upcast = upcast_event(*type, event.ordinal, event.payload); !upcast)
      event.upcast_fault = std::make_shared<const error>(std::move(upcast).error());
    event.ordinal = current;
  }
  return page;
}

result<event_page> upcasting_log::read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                       std::span<const event_interest> wanted) {
  if (!may_convert(wanted)) return stored_.read(shard, after, size_bytes_max, wanted);
  return converted(stored_.read(shard, after, size_bytes_max, with_replaced(wanted)));
}

result<event_page> upcasting_log::read_kept(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  if (!may_convert(wanted)) return stored_.read_kept(shard, after, size_bytes_max, wanted);
  return converted(stored_.read_kept(shard, after, size_bytes_max, with_replaced(wanted)));
}

result<borrowed_page> upcasting_log::borrow(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  if (!may_convert(wanted)) return stored_.borrow(shard, after, size_bytes_max, wanted);
  return event_log::borrow(shard, after, size_bytes_max, wanted);
}

result<borrowed_page> upcasting_log::borrow_kept(storage::shard_id shard, storage::event_offset after,
                                                 std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  if (!may_convert(wanted)) return stored_.borrow_kept(shard, after, size_bytes_max, wanted);
  return event_log::borrow_kept(shard, after, size_bytes_max, wanted);
}

result<event_page> upcasting_log::read_appended(storage::shard_id shard, storage::event_offset after,
                                                std::size_t size_bytes_max, std::span<const event_interest> wanted) {
  if (!may_convert(wanted)) return stored_.read_appended(shard, after, size_bytes_max, wanted);
  return converted(stored_.read_appended(shard, after, size_bytes_max, with_replaced(wanted)));
}

}  // namespace bv::runtime
