#include "protocols/webhook/courier/mailbag.hpp"

#include <algorithm>

#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/schema/event_names.hpp"
#include "protocols/schema/json/envelope.hpp"

namespace bv::webhook {
namespace {

constexpr std::size_t page_size_bytes_max = 64 * 1024;

/// `type`, `timestamp` and `data` are the standard's; by the others a receiver can sort, and see what he has had.
result<std::string> body_of(const letter& about, const runtime::logged_event& event,
                            const schema::aggregate_contract& of, bytes_view payload) {
  std::string out;
  const auto add = [&](std::string_view name, std::string_view text) {
    out.append(out.empty() ? "{\"" : ",\"").append(name).append("\":");
    schema::append_json_string(out, text);
  };
  add("type", about.type);
  add("timestamp", schema::instant_text(event.at, schema::instants::milliseconds));
  add("id", about.id);
  add("tenant", event.entity.tenant());
  add("entity", about.entity);
  out.append(",\"version\":").append(std::to_string(event.version)).append(",\"data\":");
  BV_TRY(schema::append_member_json(out, of.event_root(), event.ordinal, payload, schema::instants::milliseconds));
  return out += '}';
}

bool is_dropped(const auto& outcome) { return !outcome && outcome.error().code == "offset_dropped"; }

}  // namespace

mailbag::mailbag(journal from, std::string tenant, const endpoint::state& of)
    : from_(std::move(from)), tenant_(std::move(tenant)) {
  auto heard = from_.contracts.all();
  std::erase_if(heard,
                [&](const auto* one) { return !may_be_sent(*one) || !std::ranges::count(of.hears, one->name()); });
  // One by one: a name that means nothing in this version takes nothing from the others.
  for (const auto& name : of.events)
    if (const auto found = schema::find_events(heard, {name}))
      for (const auto& [contract, events] : *found) {
        auto& interest = interests_.emplace_back(runtime::event_interest{contract->name()});
        for (const auto* event : events) interest.ordinals.push_back(event->ordinal);
      }
}

result<bundle> mailbag::letters_of(const std::vector<runtime::logged_event>& events, std::uint64_t through) const {
  bundle made{.through = through};
  for (const auto& event : events) {
    if (event.entity.tenant() != tenant_ || interests_.empty() ||
        !runtime::wanted(interests_, event.entity.type(), event.ordinal))
      continue;
    const auto& contract = *from_.contracts.find(event.entity.type());
    BV_ASSIGN(const auto plain,
              from_.keys ? edge::opened(contract.event_root(), event.payload, *from_.keys) : event.payload);
    auto& one = made.letters.emplace_back(letter{
        event.shard, event.offset, event.version, schema::event_id(event.shard.value, event.offset.value, event.epoch),
        std::string(event.entity.type_and_id()), contract.find_event(event.ordinal)->type});
    BV_ASSIGN(one.body, body_of(one, event, contract, plain));
  }
  return made;
}

result<bundle> mailbag::page(storage::shard_id shard, storage::event_offset after) const {
  if (interests_.empty()) return bundle{.through = from_.log.end(shard).value};
  auto read = from_.log.read(shard, after, page_size_bytes_max, interests_);
  const auto loss = is_dropped(read) ? read.error().message : "";
  if (!loss.empty()) read = from_.log.read_kept(shard, after, page_size_bytes_max, interests_);
  if (!read) return failure(read.error());
  BV_ASSIGN(auto made, letters_of(read->events, read->through.value));
  made.loss = loss;
  return made;
}

result<bundle> mailbag::history(const std::string& entity, std::uint64_t version, std::size_t count_max) const {
  BV_ASSIGN(const auto key, entity_key::parse(tenant_ + "/" + entity));
  const auto read = from_.log.history(key, version - 1, count_max);
  if (is_dropped(read)) return bundle{.through = version, .loss = entity + ": " + read.error().message};
  if (!read) return failure(read.error());
  if (read->empty())
    return failure(error_kind::unavailable, "log_behind",
                   "this node does not have version " + std::to_string(version) + " of " + entity + " yet");
  return letters_of(*read, read->back().version);
}

result<bool> mailbag::is_older(storage::shard_id shard, std::uint64_t offset, timestamp than, dropped lie) const {
  runtime::event_page page{.through = storage::event_offset{offset - 1}};
  for (std::size_t size_bytes = 1; !page.at_end; size_bytes = page_size_bytes_max) {
    BV_ASSIGN(page, from_.log.read_kept(shard, page.through, size_bytes, {}));
    if (lie == dropped::before && (page.events.empty() || page.events.front().offset.value != offset)) return true;
    if (!page.events.empty()) return page.events.front().at < than;
  }
  return false;
}

/// Most moments are recent: so it goes back from the end in steps that double, and halves once it has gone too far.
result<runtime::log_cursor> mailbag::cursor_at(timestamp moment, dropped lie) const {
  // Without an epoch: an endpoint's cursors are stored in the log, and restored with it.
  runtime::log_cursor found{runtime::ends_of(from_.log).offsets};
  for (std::uint16_t shard = 0; shard < found.offsets.size(); ++shard) {
    std::uint64_t older = 0, newer = found.offsets[shard].value + 1;
    for (std::uint64_t step = 1; newer - older > 1;) {
      step = std::min(step, (newer - older) / 2);
      BV_ASSIGN(const bool too_far, is_older(storage::shard_id{shard}, newer - step, moment, lie));
      (too_far ? older : newer) = newer - step;
      step *= 2;
    }
    found.offsets[shard].value = older;
  }
  return found;
}

}  // namespace bv::webhook
