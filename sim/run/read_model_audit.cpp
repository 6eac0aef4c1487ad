#include "sim/run/read_model_audit.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "runtime/random.hpp"
#include "runtime/shard_rows/tagged_rows.hpp"
#include "runtime/user_code.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

constexpr std::size_t entities_named_max = 4;

std::optional<bytes> first_differing_key(const read_model_rows& a, const read_model_rows& b) {
  const auto [in_a, in_b] = std::ranges::mismatch(a, b);
  if (in_a == a.end()) return in_b == b.end() ? std::nullopt : std::optional(in_b->first);
  return in_b == b.end() ? in_a->first : std::min(in_a->first, in_b->first);
}

/// std::shuffle differs between standard libraries.
template <class T>
void shuffle_portably(std::vector<T>& items, runtime::random_source& random) {
  for (auto size = items.size(); size > 1; --size) std::swap(items[size - 1], items[random.below(size)]);
}

}  // namespace

class read_model_audit::table final : public runtime::projection_rows {
 public:
  explicit table(const bytes* watched) : watched_(watched) {}

  result<std::optional<bytes>> get(bytes_view key) const override {
    touch(key);
    const auto found = rows.find(bytes(key));
    return found == rows.end() ? std::nullopt : std::optional(found->second);
  }
  void put(bytes key, bytes value) override {
    touch(key);
    rows.insert_or_assign(std::move(key), std::move(value));
  }
  void remove(bytes key) override {
    touch(key);
    rows.erase(key);
  }
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    auto first = rows.lower_bound(bytes(from));
    auto last = until.empty() ? rows.end() : rows.lower_bound(bytes(until));
    while (first != last) {
      const auto& [key, value] = reverse ? *--last : *first++;
      touch(key);
      if (!visit(key, value)) break;
    }
    return {};
  }

  read_model_rows rows;
  mutable bool touched = false;

 private:
  void touch(bytes_view key) const { touched = touched || (watched_ != nullptr && key == *watched_); }
  const bytes* watched_;
};

read_model_audit::read_model_audit(const runtime::projection& rules, const std::vector<observed_record>& records,
                                   std::uint16_t system, std::uint16_t shard_count)
    : rules_(rules) {
  const auto interests = rules.interests();
  std::vector<const observed_record*> ordered;
  for (const auto& record : records)
    if (record.node == system && runtime::wanted(interests, record.entity.type())) ordered.push_back(&record);
  std::ranges::stable_sort(ordered, {}, [](const auto* record) { return std::pair(record->stamp, record->shard); });
  for (const auto* record : ordered)
    for (std::size_t i = 0; i < record->events.size(); ++i) {
      const auto& event = record->events[i];
      if (!runtime::wanted(interests, record->entity.type(), event.ordinal)) continue;
      events_.push_back({.shard = record->shard,
                         .offset = storage::event_offset{record->first_offset.value + i},
                         .entity = record->entity,
                         .version = record->version - record->events.size() + i + 1,
                         .ordinal = event.ordinal,
                         .payload = event.payload,
                         .at = record->decided_at,
                         .principal = record->principal,
                         .trace = record->trace,
                         .correlation = record->correlation,
                         .stamp = record->stamp,
                         .epoch = record->epoch});
    }
  reference_ = build(in_stamp_order());
  if (auto layout = rules.per_shard(); layout && reference_)
    tagged_reference_ = build_tagged(*std::move(layout), shard_count);
}

result<read_model_rows> read_model_audit::build_tagged(runtime::per_shard_rows layout,
                                                       std::uint16_t shard_count) const {
  layout.is_checked = true;
  table built(nullptr);
  runtime::tagged_rows rows(built, layout, shard_count);
  for (const auto& event : events_) {
    rows.begin(event.shard);
    const auto place = [&event] { return std::string(event.entity.type_and_id()); };
    auto applied = runtime::run_user_code(place, [&] { return rules_.apply(event, rows); });
    BV_TRY(rows.check());
    BV_TRY(std::move(applied));
  }
  return std::move(built.rows);
}

std::string read_model_audit::check_shard_claim() const {
  return tagged_reference_ ? std::string() : tagged_reference_.error().message;
}

read_model_audit::event_sequence read_model_audit::in_stamp_order() const {
  event_sequence sequence;
  sequence.reserve(events_.size());
  for (const auto& event : events_) sequence.push_back(&event);
  return sequence;
}

result<read_model_rows> read_model_audit::build(const event_sequence& events, const bytes* watched,
                                                std::set<std::string>* users) const {
  table built(watched);
  for (const auto* event : events) {
    const auto place = [event] {
      return "event " + std::to_string(event->version) + " of " + std::string(event->entity.type_and_id());
    };
    if (const auto applied = runtime::run_user_code(place, [&] { return rules_.apply(*event, built); }); !applied)
      return failure(error_kind::internal, "read_model_stopped",
                     "it fails at " + place() + " with " + bv::describe(applied.error()));
    if (std::exchange(built.touched, false)) users->emplace(event->entity.type_and_id());
  }
  return std::move(built.rows);
}

/// Whole entities in a random order and in its reverse, so that any two events of different entities come in both
/// orders; then a random interleaving.
std::vector<read_model_audit::event_sequence> read_model_audit::shuffles(std::uint64_t seed) const {
  runtime::random_source random(runtime::derive_seed(seed, "shuffle/" + rules_.name()));
  std::map<entity_key, event_sequence> by_entity;
  for (const auto& event : events_) by_entity[event.entity].push_back(&event);
  std::vector<const event_sequence*> histories;
  histories.reserve(by_entity.size());
  for (const auto& [_, history] : by_entity) histories.push_back(&history);
  shuffle_portably(histories, random);

  std::vector<event_sequence> orders(2);
  for (auto& order : orders) {
    for (const auto* history : histories) order.insert(order.end(), history->begin(), history->end());
    std::ranges::reverse(histories);
  }
  auto& interleaved = orders.emplace_back(in_stamp_order());
  shuffle_portably(interleaved, random);
  std::map<entity_key, std::size_t> used;
  for (auto& event : interleaved) event = by_entity[event->entity][used[event->entity]++];
  return orders;
}

std::string read_model_audit::check_order_claim(std::uint64_t seed) const {
  if (rules_.order() != runtime::event_order::per_entity || !reference_) return {};
  const auto refuted = [](const std::string& evidence) {
    return "it declares per-entity order, but depends on the order of events of different entities: in another order " +
           evidence + "; remove the declaration to get causal order";
  };
  for (const auto& order : shuffles(seed)) {
    const auto rows = build(order);
    if (!rows) return refuted(rows.error().message);
    const auto key = first_differing_key(*rows, *reference_);
    if (!key) continue;
    std::set<std::string> users;
    for (const auto& sequence : {order, in_stamp_order()}) static_cast<void>(build(sequence, &*key, &users));
    auto evidence = "row " + printable(*key) + " differs (used by events of ";
    for (std::size_t named = 0; const auto& user : users)
      if (++named <= entities_named_max) evidence.append(named > 1 ? ", " : "").append(user);
    return refuted(evidence.append(users.size() > entities_named_max ? " and others)" : ")"));
  }
  return {};
}

std::string read_model_audit::compare(const read_model_rows& rows, const std::vector<bool>& shards) const {
  if (!reference_) return "in stamp order " + reference_.error().message;
  if (!tagged_reference_) return check_shard_claim();
  read_model_rows of_shards;
  if (!shards.empty())
    for (const auto& [key, stored] : *tagged_reference_)
      if (const auto row = runtime::split_tag(stored); shards[row.shard]) of_shards.emplace(key, row.value);
  const auto key = first_differing_key(rows, shards.empty() ? *reference_ : of_shards);
  if (!key) return {};
  const bool pure = build(in_stamp_order()).value_or(read_model_rows{}) == *reference_;
  return "row " + printable(*key) + " differs from a rebuild in stamp order: " +
         (pure ? "an event was skipped, repeated or applied out of order"
               : "the read model is not a pure function of its rows and the event");
}

}  // namespace bv::sim
