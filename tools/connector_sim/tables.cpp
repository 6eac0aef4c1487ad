#include "tools/connector_sim/tables.hpp"

#include <algorithm>

#include "protocols/connector/inbound/settings.hpp"
#include "protocols/connector/settings.hpp"
#include "sim/plan/scenario/part_names.hpp"

namespace bv::connector_sim {
namespace {

constexpr std::string_view sink_word = "broker_sink", source_word = "broker_source";

std::vector<sim::client_step> no_setup(const sim::prop&) { return {}; }

/// The product that a source's records put into carts has the source's name as its SKU.
std::vector<sim::client_step> create_product(const sim::prop& source) {
  const auto fields = R"({"sku":")" + source.name +
                      R"(","name":"Simulated","category":"simulated","price":{"minor":1250,"currency":"USD"},)"
                      R"("initialStock":100})";
  return {sim::ask_step{.entity = "product/p-" + source.name, .command = "create", .body = fields},
          sim::await_step{"inventory/" + source.name, "available", {"100"}, sim::undisturbed_max, true}};
}

sim::prop_kind table_kind(std::string_view word) {
  sim::prop_kind kind{word,
                      "connector",
                      {},
                      {{"window", 16, 1, connector::inbound::window_records_max},
                       {"outage_percent", 0, 0, 90},
                       {"outage_ms", 3000, 1, 3'600'000},
                       {"lost_ack_percent", 0, 0, 50}},
                      word == sink_word ? no_setup : create_product};
  if (word == sink_word)
    kind.numbers.insert(kind.numbers.end(), {{"keeps_order", 1, 0, 1},
                                             {"retry_percent", 0, 0, 50},
                                             {"reject_percent", 0, 0, 50},
                                             {"database", 0, 0, 1},
                                             {"restore_percent", 0, 0, 50},
                                             {"replay_ms", 0, 0, 3'600'000}});
  else
    kind.numbers.insert(kind.numbers.end(), {{"carts", 3, 1, 1000},
                                             {"records_per_cart", 50, 1, 10'000},
                                             {"partitions", 2, 1, 64},
                                             {"invalid_percent", 0, 0, 50},
                                             {"rebalance_percent", 0, 0, 100}});
  return kind;
}

std::uint32_t number_of(const sim::prop& table, std::string_view key) {
  const auto numbers = table_kind(table.kind).numbers;
  const auto index = std::ranges::find(numbers, key, &sim::prop_kind::number::key) - numbers.begin();
  return static_cast<std::uint32_t>(table.numbers.at(static_cast<std::size_t>(index)));
}

broker_faults faults_of(const sim::prop& table) {
  return {number_of(table, "outage_percent"), std::chrono::milliseconds{number_of(table, "outage_ms")},
          number_of(table, "lost_ack_percent")};
}

}  // namespace

std::string correlation_of(std::string_view cart, std::uint64_t version) {
  return std::string(cart).append("@").append(std::to_string(version));
}

std::vector<sim::prop_kind> table_kinds() { return {table_kind(sink_word), table_kind(source_word)}; }

std::vector<error> check_tables(const sim::plan& plan) {
  std::vector<error> problems;
  for (const auto& table : plan.props) {
    if (table.kind != sink_word && table.kind != source_word) continue;
    if (const auto valid = connector::check_name(table.name); !valid)
      problems.push_back(
          {error_kind::invalid, "plan_entity", valid.error().message, sim::part::prop(table.kind, table.name)});
  }
  for (const auto& sink : sinks_of(plan))
    if (sink.replay_after > duration{} && (!sink.is_database || sink.restore_percent > 0))
      problems.push_back({error_kind::invalid, "plan_entity", "replay_ms requires database = 1 and restore_percent = 0",
                          sim::part::prop(sink_word, sink.name)});
  return problems;
}

std::vector<sink_table> sinks_of(const sim::plan& plan) {
  std::vector<sink_table> sinks;
  for (const auto& table : plan.props)
    if (table.kind == sink_word)
      sinks.push_back({table.name, faults_of(table), number_of(table, "window"), number_of(table, "keeps_order") == 1,
                       number_of(table, "retry_percent"), number_of(table, "reject_percent"),
                       number_of(table, "database") == 1, number_of(table, "restore_percent"),
                       std::chrono::milliseconds{number_of(table, "replay_ms")}});
  return sinks;
}

std::vector<source_table> sources_of(const sim::plan& plan) {
  std::vector<source_table> sources;
  for (const auto& table : plan.props)
    if (table.kind == source_word)
      sources.push_back({table.name, faults_of(table), number_of(table, "window"), number_of(table, "carts"),
                         number_of(table, "records_per_cart"), number_of(table, "partitions"),
                         number_of(table, "invalid_percent"), number_of(table, "rebalance_percent")});
  return sources;
}

}  // namespace bv::connector_sim
