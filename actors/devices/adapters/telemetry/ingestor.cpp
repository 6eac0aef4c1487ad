#include "actors/devices/adapters/telemetry/ingestor.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include "actors/devices/adapters/telemetry/checking_sink.hpp"
#include "actors/devices/adapters/telemetry/formats/profile_message.hpp"
#include "actors/devices/telemetry/contracts/settings.hpp"

namespace bv::telemetry {
namespace {

constexpr std::string_view write_scope = "telemetry:write", manage_scope = "telemetry:manage";
constexpr edge::shared_limit queue_limit{"telemetry_points", "overloaded", "points that wait to be stored", 100, true};

std::vector<profile> with_default_topic(std::vector<profile> profiles) {
  profiles.insert(profiles.begin(), {.kind = profile_kind::json, .levels = {"devices", "{device}", "telemetry"}});
  return profiles;
}

/// Whether the firmware uses the name, in place of a device's, for topics that control or describe other devices.
bool is_reserved_name(profile_kind kind, std::string_view name) {
  switch (kind) {
    case profile_kind::zigbee2mqtt: return name == "bridge";
    // The default group topics, and the fallback topic that each device has besides its own.
    case profile_kind::tasmota: return name == "tasmotas" || name == "sonoffs" || name.ends_with("_fb");
    case profile_kind::shelly_gen1:
    case profile_kind::shelly_gen2: return name == "command" || name == "announce";
    default: return false;
  }
}

/// Like the wall clock that it refines, it exists once per process. With one for HTTP and one for MQTT, two readings of
/// a device could get the same time, and the second would be discarded as a repetition.
arrival_clock& shared_arrival_clock() {
  static arrival_clock clock;
  return clock;
}

bool is_below_device(const profile& pattern, std::string_view principal, std::string_view topic) {
  for (const auto& expected : pattern.levels) {
    const bool first = &expected == &pattern.levels.front();
    const auto level = topic.substr(0, topic.find('/'));
    topic.remove_prefix(std::min(topic.size(), level.size() + 1));
    // A device may choose its own ID, and must not gain a top-level tree such as `devices/#` with it.
    if (expected == "{device}")
      return level.find_first_of("+#") == level.npos && is_principal_of(principal, level) &&
             !is_reserved_name(pattern.kind, level) && (!first || level.starts_with("shelly"));
    const bool is_command_topic = first && pattern.kind == profile_kind::tasmota && level == "cmnd";
    if (expected == "+" ? first || level == "#" : level != expected && !is_command_topic) return false;
  }
  return false;
}

}  // namespace

struct ingestor::parts : std::enable_shared_from_this<parts> {
  parts(const edge::guard& guard, runtime::gateway& node, const config::values& config, edge::time_source time)
      : gateway(guard),
        entities(node),
        contract(guard.contracts().find(partition_type)),
        settings(config.of<ingestion_settings>()),
        profiles(with_default_topic(settings.profiles)),
        rules{config.of<store_settings>().keep_points, settings.keeps_text, settings.last_duplicate_wins},
        now(std::move(time)),
        queue(node),
        places(queue_limit, write_queue::queued_bytes_max, config.of<edge::shares>()) {}

  /// Policies see the action `bv_telemetry.notify`, with the device as the entity's ID.
  [[nodiscard]] edge::element element_for(std::string_view scope) const {
    return {edge::element::deed::notify, scope, contract};
  }
  [[nodiscard]] result<void> check(const edge::caller& who, std::string_view scope, std::string_view device) const;
  /// As check(), and audits a denial. Without a device, checks only that the caller has the scope.
  [[nodiscard]] result<void> admit(const edge::caller& who, std::string_view scope, std::string_view device) const;
  void parse_topic(const topic_match& topic, std::string_view payload, timestamp arrival, checking_sink& sink) const;
  void store(const edge::caller& who, std::string_view device, bool is_offline,
             const std::function<result<void>(checking_sink&)>& parse, write_handler done);
  /// Sends a command that deletes data of the device, and audits it under its name.
  void remove(const edge::caller& who, const std::string& device, const char* name, const partition::command& command,
              std::function<void(result<void>)> done);

  const edge::guard& gateway;
  runtime::gateway& entities;
  const schema::aggregate_contract* const contract;
  const ingestion_settings settings;
  const std::vector<profile> profiles;
  const point_rules rules;
  const edge::time_source now;
  const write_queue queue;
  edge::bulkhead places;  ///< of the queue's bytes
  arrival_clock& arrivals = shared_arrival_clock();
  std::atomic<std::uint64_t> accepted{0}, rejected{0}, ignored{0};
};

result<void> ingestor::parts::check(const edge::caller& who, std::string_view scope, std::string_view device) const {
  const auto entity = entity_key::make(who.tenant(), partition_type, device);
  if (!entity || device.size() > device_size_bytes_max)
    return failure(error_kind::invalid, "device_invalid", "a device ID has 1 to 100 letters, digits and . _ : -",
                   "device");
  BV_ASSIGN(const auto verdict, gateway.allows(who, element_for(scope), &*entity));
  if (verdict != edge::verdict::granted)
    return failure(error_kind::forbidden, "policy_forbids",
                   "a policy for telemetry must not depend on the entity's state");
  if (who.reach_of(scope) == edge::reach::own && !is_principal_of(who.principal(), device))
    return failure(edge::not_yours(who, scope, "the device " + std::string(device)));
  return {};
}

result<void> ingestor::parts::admit(const edge::caller& who, std::string_view scope, std::string_view device) const {
  auto allowed = device.empty() ? gateway.allows(who, element_for(scope), nullptr).map([](edge::verdict) {})
                                : check(who, scope, device);
  if (!allowed && allowed.error().kind != error_kind::invalid)
    gateway.audit(who, element_for(scope), nullptr, &allowed.error());
  return allowed;
}

void ingestor::parts::parse_topic(const topic_match& topic, std::string_view payload, timestamp arrival,
                                  checking_sink& sink) const {
  const bool any_format = topic.matched == &profiles.front();
  if (!any_format)
    parse_message(topic, payload, arrival, sink);
  else if (const auto parsed =
               parse_payload(std::nullopt, payload, {topic.device, arrival, {}, settings.device_tags}, sink);
           !parsed)
    sink.reject(topic.device, {}, parsed.error().code, parsed.error().message);
}

void ingestor::parts::store(const edge::caller& who, std::string_view device, bool is_offline,
                            const std::function<result<void>(checking_sink&)>& parse, write_handler done) {
  if (auto allowed = admit(who, write_scope, device); !allowed) return done(failure(std::move(allowed).error()));
  auto chosen = rules;
  chosen.is_offline = is_offline;
  checking_sink sink(who.tenant(), now(), chosen, arrivals, [&](std::string_view named) {
    return !device.empty() && named == device ? result<void>{} : check(who, write_scope, named);
  });
  const auto parsed = parse(sink);
  if (!parsed) sink.reject(device, {}, parsed.error().code, parsed.error().message);
  auto points = sink.take();
  if (auto fits = points.check_size(); !fits) return done(failure(std::move(fits).error()));
  auto holder = edge::claimant::of(who, places.each());
  holder.by_wire = 0;  // each protocol has its own queue
  const auto place = places.take(holder, points.size_bytes());
  if (!place) return done(failure(place.error()));
  queue.write(
      who.tenant(), std::move(points),
      [self = shared_from_this(), place = *place, parsed, done = std::move(done)](result<write_outcome> outcome) {
        self->places.give_back(place);
        if (outcome) {
          self->accepted += outcome->accepted;
          self->rejected += outcome->rejected;
          self->ignored += outcome->ignored;
        }
        done(parsed ? std::move(outcome) : failure(parsed.error()));
      });
}

void ingestor::parts::remove(const edge::caller& who, const std::string& device, const char* name,
                             const partition::command& command, std::function<void(result<void>)> done) {
  if (auto allowed = admit(who, manage_scope, device); !allowed) return done(std::move(allowed));
  const runtime::command_request request{.entity = partition_key(who.tenant(), partition_of(device)),
                                         .command = partition::contract::encode(command),
                                         .from = {.principal = who.signature(), .source = who.source()}};
  const auto finish = [self = shared_from_this(), who, device, name,
                       done = std::move(done)](const result<runtime::receipt>& receipt) {
    const auto entity = entity_key::trusted(who.tenant(), partition_type, device);
    self->gateway.audit(who, edge::element::command_of(*self->contract, *self->contract->find_command(name)), &entity,
                        receipt ? nullptr : &receipt.error());
    if (!receipt && receipt.error().code == "unknown_member")
      return done(failure(error_kind::unavailable, "cluster_upgrading", "this needs every node to be upgraded"));
    done(receipt.map([](const runtime::receipt&) {}));
  };
  // The command seals the partition, for which the read model must have the previous seal.
  entities.when_current(
      {}, [self = shared_from_this(), request, finish](const result<void>&) { self->entities.ask(request, finish); });
}

ingestor::ingestor(const edge::guard& gateway, runtime::gateway& entities, const config::values& config,
                   edge::time_source now)
    : parts_(std::make_shared<parts>(gateway, entities, config, std::move(now))) {}

bool ingestor::available() const { return parts_->contract != nullptr; }

std::optional<topic_match> ingestor::match(std::string_view topic) const {
  return available() ? match_topic(parts_->profiles, topic) : std::nullopt;
}

bool ingestor::is_own(const edge::caller& who, std::string_view topic) const {
  return std::ranges::any_of(parts_->profiles,
                             [&](const profile& pattern) { return is_below_device(pattern, who.principal(), topic); });
}

void ingestor::ingest(const edge::caller& who, const topic_match& topic, std::string_view payload,
                      write_handler done) const {
  const auto parse = [&](checking_sink& sink) -> result<void> {
    parts_->parse_topic(topic, payload, sink.arrival(), sink);
    return {};
  };
  parts_->store(who, topic.device, reports_offline(topic, payload), parse, std::move(done));
}

bool ingestor::may_write(const edge::caller& who, std::string_view device) const {
  return parts_->check(who, write_scope, device).has_value();
}

void ingestor::ingest_authorized(std::string_view tenant, const topic_match& topic, std::string_view payload,
                                 timestamp at, bool in_order, write_handler done) const {
  const auto only_topic_device = [&](std::string_view named) -> result<void> {
    if (named == topic.device) return {};
    return failure(error_kind::invalid, "device_mismatch", "a will can have points only of its topic's device");
  };
  auto rules = parts_->rules;
  rules.is_offline = rules.keeps_arrival = true;
  checking_sink sink(tenant, parts_->now(), rules, parts_->arrivals, only_topic_device);
  const auto free_ms = in_order ? parts_->arrivals.next_ms(tenant, topic.device, to_ms(at)) : std::nullopt;
  parts_->parse_topic(topic, payload, from_ms(free_ms.value_or(to_ms(at))), sink);
  parts_->queue.write(std::string(tenant), sink.take(), std::move(done));
}

void ingestor::ingest(const edge::caller& who, const batch_request& batch, write_handler done) const {
  const auto parse = [&](checking_sink& sink) {
    const auto& chosen = parts_->settings;
    return parse_payload(std::nullopt, batch.payload,
                         {batch.device, sink.arrival(), batch.precision, chosen.device_tags, chosen.default_device,
                          chosen.separates_buckets ? batch.bucket : std::string_view()},
                         sink);
  };
  parts_->store(who, batch.device, false, parse, std::move(done));
}

void ingestor::forget(const edge::caller& who, std::string_view device, std::optional<std::string> series,
                      std::function<void(result<void>)> done) const {
  const std::string id(device);
  parts_->remove(who, id, "forget", partition::forget{id, std::move(series)}, std::move(done));
}

void ingestor::delete_range(const edge::caller& who, partition::delete_range range,
                            std::function<void(result<void>)> done) const {
  const auto device = range.device;
  parts_->remove(who, device, "deleteRange", std::move(range), std::move(done));
}

void ingestor::measure(edge::metrics& page, const std::string& prefix) const {
  page.counter(prefix + "_points_accepted_total", "Telemetry points that were acknowledged.",
               static_cast<double>(parts_->accepted));
  page.counter(prefix + "_points_rejected_total", "Telemetry points that were rejected.",
               static_cast<double>(parts_->rejected));
  page.counter(prefix + "_points_ignored_total", "Acknowledged telemetry points whose time already had another value.",
               static_cast<double>(parts_->ignored));
}

}  // namespace bv::telemetry
