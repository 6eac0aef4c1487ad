#include "protocols/edge/live/event_page.hpp"

#include <algorithm>

#include "base/schema/event_names.hpp"
#include "base/schema/json/envelope.hpp"
#include "base/text/split.hpp"
#include "protocols/edge/members/stream_membership.hpp"
#include "protocols/edge/rights/withheld.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {

result<event_filter> event_filter::parse(std::string_view types, std::string_view entity,
                                         const contract_book& contracts, std::string_view tenant) {
  event_filter made;
  const auto names = split(types, ',');
  if (!entity.empty()) {
    BV_ASSIGN(made.entity_, contracts.entity(entity, tenant));
    if (names.empty()) made.interests_.push_back({std::string(made.entity_->type())});
  }
  if (names.empty()) return made;
  auto found = schema::find_events(contracts.all(), names);
  if (!found) return failure(error_kind::invalid, "unknown_event_type", std::move(found.error().message), "type");
  for (const auto& [of, events] : *found) {
    runtime::event_interest one{of->name(), {}};
    for (const auto* event : events) one.ordinals.push_back(event->ordinal);
    made.add(*of, std::move(one));
  }
  return made;
}

void event_filter::add(const schema::aggregate_contract& of, runtime::event_interest interest) {
  const bool own = std::ranges::find(own_, of.name(), &entity_key::type) != own_.end();
  for (const auto& event : of.events()) {
    if (!interest.ordinals.empty() && std::ranges::count(interest.ordinals, event.ordinal) == 0) continue;
    types_.insert(std::ranges::upper_bound(types_, event.type), event.type);
    if (own) types_of_own_.emplace_back(event.type);
  }
  interests_.push_back(std::move(interest));
}

event_filter event_filter::of(std::span<const runtime::event_interest> wanted, const contract_book& contracts) {
  event_filter made;
  for (const auto& one : wanted)
    if (const auto* const contract = contracts.find(one.type))
      made.add(*contract, one);
    else
      made.interests_.push_back(one);
  return made;
}

event_filter event_filter::only(std::span<const schema::aggregate_contract* const> aggregates,
                                std::vector<entity_key> own) const {
  event_filter made;
  made.own_ = std::move(own);
  for (const auto* contract : aggregates) {
    if (interests_.empty()) made.add(*contract, {contract->name()});
    for (const auto& one : interests_)
      if (one.type == contract->name()) made.add(*contract, one);
  }
  return made;
}

void event_filter::restrict_to(stream_membership members) {
  for (const auto* contract : members.types())
    for (const auto& event : contract->events()) types_of_own_.emplace_back(event.type);
  members_ = std::make_shared<const stream_membership>(std::move(members));
}

std::shared_ptr<stream_membership> event_filter::track_membership() {
  auto copy = members_ ? std::make_shared<stream_membership>(*members_) : nullptr;
  members_ = copy;
  return copy;
}

bool event_filter::shows_signals_of(const entity_key& entity) const {
  return shows(entity) && (!members_ || members_->shows_now(entity));
}

bool event_filter::shows_all_of(const entity_key& entity) const {
  if (!shows(entity) || withholding(entity.type()) || (entity_ && entity != *entity_)) return false;
  if (members_ && members_->restricts(entity)) return false;
  return interests_.empty() || std::ranges::any_of(interests_, [&](const runtime::event_interest& interest) {
           return interest.type == entity.type() && interest.ordinals.empty();
         });
}

bool event_filter::shows_all_in(std::string_view tenant) const {
  return interests_.empty() && withholding_.empty() && !members_ && (tenant_.empty() || tenant_ == tenant);
}

bool event_filter::shows(const entity_key& entity) const {
  if (!tenant_.empty() && entity.tenant() != tenant_) return false;
  const auto own = std::ranges::find(own_, entity.type(), &entity_key::type);
  return own == own_.end() || *own == entity;
}

const schema::aggregate_contract* event_filter::withholding(std::string_view type) const {
  const auto found = std::ranges::find(withholding_, type, &schema::aggregate_contract::name);
  return found == withholding_.end() ? nullptr : *found;
}

bool event_filter::shows(const runtime::logged_event& event) const {
  if (members_ && !members_->shows(event.entity, event.offset)) return false;
  const auto* const contract = withholding(event.entity.type());
  return shows(event.entity) && !(contract && is_event_withheld(*contract, event.payload, event.at));
}

bool event_filter::wants(const shown_event& event) const {
  if (event.withheld && withholding(event.aggregate)) return false;
  if (event.type.empty() || (entity_ && event.entity != *entity_) || !shows(event.entity)) return false;
  if (!types_.empty() && !std::ranges::binary_search(types_, event.type)) return false;
  return !members_ || members_->shows(event.entity, event.offset);
}

std::string event_filter::kinds() const {
  std::string text(entity_ ? entity_->type() : "");
  for (const auto type : types_) (text += ',') += type;
  return text;
}

std::vector<std::string> event_filter::topics() const {
  if (entity_) return {entity_->text()};
  if (types_.empty()) return {""};
  std::vector<std::string> all;
  for (const auto& one : own_) all.push_back(one.text());
  for (const auto type : types_)
    if (std::ranges::count(types_of_own_, type) == 0) all.emplace_back(type);
  return all;
}

std::array<std::string, 3> topics_of(const shown_event& event) {
  return {event.entity.text(), std::string(event.type), ""};
}

result<std::string> envelope_of(const event_source& around, const runtime::logged_event& event,
                                schema::instants times) {
  const auto* contract = around.contracts.find(event.entity.type());
  if (!contract)
    return failure(error_kind::internal, "unknown_type", "the log holds an event of " + event.entity.text(),
                   event.entity.text());
  return schema::event_json(*contract,
                            {event.shard.value, event.offset.value, event.entity, event.ordinal, event.at, event.trace,
                             event.correlation, around.node_name, event.principal, event.epoch},
                            event.payload, times);
}

result<std::shared_ptr<shown_page>> shown_page::read(const event_source& around, storage::shard_id shard,
                                                     storage::event_offset after, std::size_t size_bytes_max,
                                                     std::span<const runtime::event_interest> wanted) {
  BV_ASSIGN(auto page, around.events.read(shard, after, size_bytes_max, wanted));
  auto made = std::make_shared<shown_page>();
  made->around_ = &around;
  made->shard_ = shard;
  made->logged_ = std::move(page.events);
  made->through_ = page.through;
  made->at_end_ = page.at_end;
  made->renderings_.resize(made->logged_.size());
  made->shown_.reserve(made->logged_.size());
  for (const auto& event : made->logged_) {
    const auto* contract = around.contracts.find(event.entity.type());
    const auto* type = contract ? contract->find_event(event.ordinal) : nullptr;
    made->shown_.push_back({event.offset, contract ? std::string_view(contract->name()) : std::string_view(),
                            type ? std::string_view(type->type) : std::string_view(), event.entity, event.at,
                            type && is_event_withheld(*contract, event.payload, event.at), event.stamp});
  }
  return made;
}

std::shared_ptr<shown_page> shown_page::skip(const event_source& around, storage::shard_id shard) {
  auto page = std::make_shared<shown_page>();
  page->around_ = &around;
  page->shard_ = shard;
  page->through_ = around.events.end(shard);
  page->at_end_ = true;
  return page;
}

bool can_skip(const runtime::event_log& log, const event_filter& filter, storage::shard_id shard) {
  const auto& entity = filter.entity();
  return entity && !log.holds(shard) && runtime::shard_of(*entity, log.shard_count()) != shard;
}

bool shown_page::depends_on_reader(std::size_t index) const {
  const auto& payload = *contract(index).find_event(logged_[index].ordinal)->payload;
  return (payload.restrictions() & schema::restriction::derived) != 0;
}

result<shown_page::redacted_event> shown_page::redacted(std::size_t index, const visibility& reader) {
  const auto& stored = logged_[index];
  auto& kept = renderings_[index];
  if (!kept || kept->fields != reader.fields || depends_on_reader(index)) {
    auto made = std::make_unique<rendering>(rendering{reader.fields});
    const auto& type = contract(index);
    BV_ASSIGN(auto payload, around_->redaction.redacted(type.event_root(), stored.payload,
                                                        {&type, stored.entity.text(), stored.version}, reader));
    if (payload) made->changed.emplace(stored).payload = *std::move(payload);
    BV_ASSIGN(made->envelope,
              envelope_of(*around_, made->changed ? *made->changed : stored, schema::instants::milliseconds));
    kept = std::move(made);
  }
  return redacted_event{kept->changed ? *kept->changed : stored, kept->envelope};
}

}  // namespace bv::edge
