#include "protocols/amqp/topology.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace bv::amqp {
namespace {

void add_partner_queue(topology& made, const sink_settings& sink) {
  const auto& queue = sink.queue;
  const auto rejected = queue + ".rejected", first = queue + ".rejected.first", redeliver = queue + ".redeliver",
             dead = queue + ".dead";
  made.exchanges.insert(made.exchanges.end(), {{first, "fanout"}, {rejected, "direct", first}, {redeliver, "fanout"}});
  made.queues = {{.name = queue, .dead_letter_exchange = rejected}, {.name = dead, .unlimited_deliveries = true}};
  made.bindings = {{redeliver, "", queue}};

  const auto retry_prefix = queue + ".retry.";
  std::string key;  // of a message that has been retried `retries` times
  for (std::size_t retries = 0; retries <= sink.retry_delays.size(); ++retries) {
    const auto& exchange = retries == 0 ? first : rejected;
    const auto next = retry_prefix + std::to_string(retries + 1);
    const bool last = retries == sink.retry_delays.size();
    made.bindings.push_back({exchange, key, last ? dead : next});
    made.stale_bindings.push_back({exchange, key, last ? next : dead});
    if (!last)
      made.queues.push_back({next, redeliver, next, sink.retry_delays[retries] / std::chrono::milliseconds{1}});
    key = next;
  }
  made.bindings.push_back({sink.exchange, "#", queue});
}

}  // namespace

topology topology_of(const sink_settings& sink) {
  topology made{.exchanges = {{sink.exchange, sink.declare ? "topic" : ""}}};
  if (!sink.queue.empty()) add_partner_queue(made, sink);
  return made;
}

topology topology_of(const source_settings& source) {
  const auto dead_letters = dead_letter_exchange(source), dead = source.queue + ".dead";
  if (!source.declare) return {.exchanges = {{dead_letters}}};
  // If a policy limits deliveries, the dead-letter exchange keeps the broker from dropping a message.
  topology made{.exchanges = {{dead_letters, "fanout"}},
                .queues = {{.name = source.queue,
                            .dead_letter_exchange = dead_letters,
                            .single_active_consumer = source.single_active_consumer,
                            .unlimited_deliveries = true},
                           {.name = dead, .unlimited_deliveries = true}},
                .bindings = {{dead_letters, "", dead}}};
  if (source.exchange.empty()) return made;
  made.exchanges.push_back({source.exchange, "topic"});
  for (const auto& key : source.binding_keys) made.bindings.push_back({source.exchange, key, source.queue});
  return made;
}

std::string dead_letter_exchange(const source_settings& source) {
  return source.dead_letter_exchange.empty() ? source.queue + ".dead" : source.dead_letter_exchange;
}

result<routing_key_template> routing_key_template::parse(std::string_view pattern) {
  static constexpr std::array<std::pair<std::string_view, field>, 4> placeholders{
      {{"{type}", field::type},
       {"{entity_type}", field::entity_type},
       {"{entity_id}", field::entity_id},
       {"{tenant}", field::tenant}}};
  routing_key_template parsed;
  for (auto brace = pattern.find_first_of("{}"); brace != pattern.npos; brace = pattern.find_first_of("{}")) {
    const auto rest = pattern.substr(brace);
    const auto known =
        std::ranges::find_if(placeholders, [&](const auto& entry) { return rest.starts_with(entry.first); });
    if (known == placeholders.end())
      return config::refused("the placeholders are {type}, {entity_type}, {entity_id} and {tenant}");
    parsed.parts_.push_back({std::string(pattern.substr(0, brace)), known->second});
    pattern = rest.substr(known->first.size());
  }
  parsed.suffix_ = pattern;
  return parsed;
}

void routing_key_template::render(const connector::message& event, std::string& key) const {
  key.clear();
  for (const auto& [prefix, placeholder] : parts_) {
    key += prefix;
    switch (placeholder) {
      case field::type: key += event.type; break;
      case field::entity_type: key += event.entity_type; break;
      case field::entity_id: key += event.key.substr(event.key.rfind('/') + 1); break;
      case field::tenant: key += event.tenant; break;
    }
  }
  key += suffix_;
}

}  // namespace bv::amqp
