#include "protocols/connector/delivery/event_source.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "base/mutation.hpp"
#include "base/schema/json/envelope.hpp"
#include "base/trace_context.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::connector {
namespace {

constexpr std::size_t log_page_bytes = std::size_t{64} << 10;
constexpr std::size_t expected_message_bytes = 768;

bool is_dropped(const auto& read) { return !read && read.error().code == "offset_dropped"; }

std::unique_ptr<message_page> empty_page(std::uint64_t through, std::string loss = {}) {
  auto page = std::make_unique<message_page>();
  page->through = through;
  page->loss = std::move(loss);
  return page;
}

/// The sizes of a message's ID, entity, trace, correlation ID and body, which a page's text has in this order.
using text_sizes = std::array<std::size_t, 5>;

/// Called when the text is complete, because it moves while it grows.
void point_into_text(message_page& page, const std::vector<text_sizes>& sizes) {
  std::string_view rest = page.text;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    auto& entry = page.messages[i];
    const std::array views{&entry.id, &entry.entity, &entry.traceparent, &entry.correlation_id, &entry.body};
    for (std::size_t part = 0; part < views.size(); ++part) {
      *views[part] = rest.substr(0, sizes[i][part]);
      rest.remove_prefix(sizes[i][part]);
    }
    entry.tracestate = tracestate_in(entry.traceparent);
    entry.traceparent = traceparent_in(entry.traceparent);
    entry.tenant = entry.entity.substr(0, entry.entity.find('/'));
    entry.key = entry.entity.substr(entry.tenant.size() + 1);
  }
}

}  // namespace

event_source::event_source(event_store store, runtime::event_selection selection, schema::visible_fields visible,
                           body_writer write_body, bool holds_retention)
    : store_(std::move(store)),
      interests_(std::move(selection.interests)),
      tenant_(std::move(selection.tenant)),
      receiver_{visible},
      holds_retention_(holds_retention),
      write_body_(std::move(write_body)) {
  receiver_.may_read_source = [selected = interests_](const edge::message_origin&, std::string_view source) {
    return runtime::wanted(selected, source.substr(0, source.find('/')));
  };
  for (const auto* const contract : store_.contracts.all()) {
    if (interests_.empty() || !runtime::wanted(interests_, contract->name())) continue;
    auto& type = types_.emplace_back(selected_type{contract, {}, {}});
    for (const auto& event : contract->events()) {
      type.is_selected.push_back(runtime::wanted(interests_, contract->name(), event.ordinal));
      type.needs_redaction.push_back(
          contract->event_root().fields()[event.ordinal].internal ||
          schema::needs_redaction(*event.payload, visible, store_.redaction.keys != nullptr));
    }
  }
  if (holds_retention_)
    for (auto& interest : interests_) interest.ordinals.clear();
}

result<void> event_source::append_body(std::string& out, const selected_type& type, outgoing_event event) const {
  if (!type.needs_redaction[event.logged.ordinal]) return write_body_(out, event);
  const edge::message_origin origin{&event.contract, event.logged.entity, event.logged.version};
  BV_ASSIGN(const auto payload,
            store_.redaction.redacted(event.contract.event_root(), event.payload, origin, receiver_));
  if (payload) event.payload = *payload;
  return write_body_(out, event);
}

result<std::unique_ptr<message_page>> event_source::render(const std::vector<runtime::borrowed_event>& events,
                                                           std::uint64_t through, const filter& accepts) const {
  auto page = empty_page(through);
  std::vector<text_sizes> sizes;
  sizes.reserve(events.size());
  page->messages.reserve(events.size());
  page->text.reserve(events.size() * expected_message_bytes);
  auto type = types_.end();
  for (const auto& event : events) {
    const auto is_its_type = [&](const selected_type& known) { return known.contract->name() == event.type; };
    if (type == types_.end() || !is_its_type(*type)) type = std::ranges::find_if(types_, is_its_type);
    if (type == types_.end()) continue;
    const auto epoch = mutated("connector-unstable-event-id") ? through : event.epoch;
    const auto id = schema::event_id(event.shard.value, event.offset.value, epoch);
    const auto* const kind = type->contract->find_event(event.ordinal);
    if (!kind)
      return failure(error_kind::unavailable, "event_unknown", "a newer version wrote this event; upgrade the node",
                     id);
    if (!type->is_selected[event.ordinal] || (!tenant_.empty() && event.tenant != tenant_)) {
      page->skips_held_events = holds_retention_;
      continue;
    }
    if (accepts && !accepts(id)) continue;
    page->text.append(id).append(event.entity).append(event.trace).append(event.correlation);
    const auto body_start = page->text.size();
    BV_TRY(append_body(page->text, *type, {event, *type->contract, id, kind->type, event.payload}));
    sizes.push_back(
        {id.size(), event.entity.size(), event.trace.size(), event.correlation.size(), page->text.size() - body_start});
    auto& entry = page->messages.emplace_back();
    entry.entity_type = type->contract->name();
    entry.type = kind->type;
    entry.version = event.version;
    entry.time = event.at;
    entry.shard = event.shard;
    entry.offset = event.offset;
  }
  if (page->messages.size() < events.size() / 2) {
    page->text.shrink_to_fit();
    page->messages.shrink_to_fit();
  }
  point_into_text(*page, sizes);
  return page;
}

result<std::unique_ptr<message_page>> event_source::page(storage::shard_id shard, storage::event_offset after,
                                                         const filter& accepts) const {
  if (types_.empty()) return empty_page(log().end(shard).value);
  auto read = log().borrow(shard, after, log_page_bytes, interests());
  auto loss = is_dropped(read) ? read.error().message : "";
  if (!loss.empty()) {
    BV_ASSIGN(auto kept, log().read_kept(shard, after, log_page_bytes, interests()));
    read = runtime::borrowed_from(std::move(kept));
  }
  if (!read) return failure(read.error());
  BV_ASSIGN(auto rendered, render(read->events, read->through.value, accepts));
  rendered->loss = std::move(loss);
  return rendered;
}

result<std::unique_ptr<message_page>> event_source::history(std::string_view entity, std::uint64_t version,
                                                            std::size_t count_max, const filter& accepts) const {
  BV_ASSIGN(const auto key, entity_key::parse(entity));
  auto read = log().history(key, version - 1, count_max);
  const std::string name(key.type_and_id());
  if (is_dropped(read)) return empty_page(version, name + ": " + read.error().message);
  if (!read) return failure(read.error());
  if (read->empty())
    return failure(error_kind::unavailable, "log_behind",
                   "this node does not have version " + std::to_string(version) + " of " + name + " yet");
  const auto through = read->back().version;
  std::erase_if(*read, [&](const auto& event) { return !runtime::wanted(interests(), key.type(), event.ordinal); });
  return render(runtime::borrowed_from(runtime::event_page{.events = *std::move(read)}).events, through, accepts);
}

result<bool> event_source::is_older(storage::shard_id shard, std::uint64_t offset, timestamp than,
                                    dropped_as dropped) const {
  runtime::event_page read{.through = storage::event_offset{offset - 1}};
  for (std::size_t size_bytes = 1; !read.at_end; size_bytes = log_page_bytes) {
    BV_ASSIGN(read, log().read_kept(shard, read.through, size_bytes, {}));
    if (dropped == dropped_as::older && (read.events.empty() || read.events.front().offset.value != offset))
      return true;
    if (!read.events.empty()) return read.events.front().at < than;
  }
  return false;
}

/// Most moments are recent, so it searches back from the end in steps that double, and then bisects. In a shard of other
/// nodes it probes offsets that do not depend on the end, so that a repeated search finds the pages that it has fetched.
result<runtime::log_cursor> event_source::cursor_at(timestamp moment, dropped_as dropped) const {
  runtime::log_cursor found{runtime::ends_of(log()).offsets};
  result<void> pending;
  for (storage::shard_id shard{0}; shard.value < found.offsets.size(); shard = shard.next()) {
    std::uint64_t older = 0, newer = found.offsets[shard.value].value + 1;
    for (std::uint64_t step = 1; newer - older > 1; step *= 2) {
      step = std::min(step, (newer - older) / 2);
      const auto probe = log().holds(shard) ? newer - step : older + std::bit_floor(newer - older - 1);
      const auto too_far = is_older(shard, probe, moment, dropped);
      if (!too_far && !runtime::is_pending(too_far.error())) return failure(too_far.error());
      if (!too_far) {
        pending = failure(too_far.error());
        break;
      }
      (*too_far ? older : newer) = probe;
    }
    found.offsets[shard.value].value = older;
  }
  BV_TRY(pending);
  return found;
}

}  // namespace bv::connector
