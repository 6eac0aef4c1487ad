#include "tools/server/node/cluster/placement_facts.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <exception>

namespace bv::tools {

std::uint64_t placement_facts::room_bytes() const {
  constexpr std::uint64_t reserve_bytes_max = std::uint64_t{1} << 30, reserve_divisor = 20;
  if (disk_bytes == 0) return ~std::uint64_t{0};
  return free_bytes - std::min({free_bytes, disk_bytes / reserve_divisor, reserve_bytes_max});
}

std::string encode_placement(const placement_facts& facts) {
  boost::json::array held;
  held.reserve(facts.held.size());
  for (const auto& [shard, load] : facts.held)
    held.push_back(boost::json::array{shard, load.log_bytes, load.events_per_s});
  return boost::json::serialize(boost::json::object{{"held", std::move(held)},
                                                    {"data_bytes", facts.data_bytes},
                                                    {"disk_bytes", facts.disk_bytes},
                                                    {"free_bytes", facts.free_bytes},
                                                    {"format", facts.format}});
}

std::optional<placement_facts> decode_placement(std::string_view text) {
  if (!text.starts_with('{')) return std::nullopt;
  try {
    const auto parsed = boost::json::parse(text);
    placement_facts facts{.data_bytes = parsed.at("data_bytes").to_number<std::uint64_t>(),
                          .disk_bytes = parsed.at("disk_bytes").to_number<std::uint64_t>(),
                          .free_bytes = parsed.at("free_bytes").to_number<std::uint64_t>(),
                          .format = parsed.at("format").to_number<unsigned>()};
    for (const auto& entry : parsed.at("held").as_array())
      facts.held[entry.at(0).to_number<std::uint16_t>()] = {entry.at(1).to_number<std::uint64_t>(),
                                                            entry.at(2).to_number<double>()};
    return facts;
  } catch (const std::exception&) {
    return std::nullopt;
  }
}

const placement_facts* placement_survey::facts_of(std::uint64_t node) const {
  const auto found = nodes.find(node);
  return found == nodes.end() ? nullptr : &found->second;
}

std::optional<shard_load> placement_survey::load_of(std::size_t shard) const {
  std::optional<shard_load> load;
  for (const auto& [node, facts] : nodes) {
    const auto held = facts.held.find(static_cast<std::uint16_t>(shard));
    if (held != facts.held.end() && (!load || cluster.shards[shard].leader.value == node)) load = held->second;
  }
  return load;
}

bool is_placed_on(const runtime::members::state& state, std::size_t shard, std::uint64_t node) {
  if (state.partial) return shard < state.shards.size() && std::ranges::count(state.shards[shard].voters, node) > 0;
  const auto* const member = runtime::members::find(state, node);
  return member != nullptr && member->standing < runtime::members::standing::leaving;
}

}  // namespace bv::tools
