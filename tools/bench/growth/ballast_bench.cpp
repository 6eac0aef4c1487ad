// What a small command costs when its entity is large, and when the journal is.
#include <sys/resource.h>

#include <algorithm>
#include <cstring>
#include <random>

#include "actors/domains.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/growth/ballast.hpp"
#include "tools/bench/growth/growth.hpp"
#include "tools/bench/loads/shop.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::bench::ballast {

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context&) {
  if (const auto* wish = std::get_if<take>(&asked)) return std::vector<event>{taken{wish->load}};
  if (now.load.empty()) return failure(error_kind::conflict, "empty", "it carries nothing");
  return std::vector<event>{knocked{}};
}

void evolve(state& now, const event& happened) {
  if (const auto* fact = std::get_if<taken>(&happened))
    now.load = fact->load;
  else
    ++now.knocks;
}

}  // namespace bv::bench::ballast

namespace bv::bench {
namespace {

constexpr std::uint64_t kib = 1024, ballast_in_use = 1'000, kib_of_a_stored_one = 16;
constexpr std::uint32_t knocks_in_flight = 1024, loads_in_flight = 256;

const tools::program& program_with_ballast() {
  static const auto made = [] {
    auto all = *all_domains();
    all.push_back(domain("bench").aggregate(std::make_unique<runtime::typed_aggregate<ballast::contract>>()));
    auto hosted = tools::whole_program();
    hosted.domains = std::make_shared<const std::vector<domain>>(std::move(all));
    return hosted;
  }();
  return made;
}

/// Does not compress.
bytes noise(std::uint64_t seed, std::size_t size_bytes) {
  std::mt19937_64 lots(seed);
  bytes made(size_bytes, '\0');
  for (std::size_t at = 0; at + sizeof(std::uint64_t) <= size_bytes; at += sizeof(std::uint64_t)) {
    const std::uint64_t word = lots();
    std::memcpy(&made[at], &word, sizeof word);
  }
  return made;
}

result<void> load_ballast(shop& in, const std::string& family, std::uint64_t from, std::uint64_t until,
                          std::size_t size_bytes) {
  BV_TRY(send_all(in.entities(), loads_in_flight, until - from, [&](std::uint64_t i) {
    return request<ballast::contract>("ballast", family + std::to_string(from + i),
                                      ballast::take{noise(from + i, size_bytes)});
  }));
  return in.wait_until_level();
}

loop_outcome knock_at(shop& in, const std::string& family, std::uint64_t count, double seconds) {
  return run_closed_loop(in.entities(), knocks_in_flight, seconds, [&](std::uint32_t slot, std::uint64_t nth) {
    return request<ballast::contract>("ballast", family + std::to_string(any_of(count, slot, nth)), ballast::knock{});
  });
}

result<void> check_load(shop& in, const std::string& family, std::uint64_t number, std::size_t size_bytes) {
  BV_ASSIGN(const auto seen, in.look<ballast::contract>("ballast", family + std::to_string(number)));
  if (seen.load == noise(number, size_bytes)) return {};
  return check_failed("an entity does not carry what it was given");
}

/// The highest resident memory of this process so far.
double peak_resident_mib() {
  rusage usage{};
  ::getrusage(RUSAGE_SELF, &usage);
  return static_cast<double>(usage.ru_maxrss) / kib;  // in KiB on Linux
}

}  // namespace

result<bench_result> run_growth_state(const bench_options& options) {
  growth found("growth-state", "KiB of state", options);
  for (const std::uint64_t size : {1, 10, 100}) {
    BV_ASSIGN(const auto node,
              shop::open(quiet_config(options.folder + "/" + std::to_string(size)), program_with_ballast()));
    BV_TRY(load_ballast(*node, "used-", 0, ballast_in_use, size * kib));
    BV_TRY(found.add("a small command", size, knock_at(*node, "used-", ballast_in_use, found.seconds_a_point())));
    BV_TRY(check_load(*node, "used-", 0, size * kib));
  }
  return std::move(found).told({"every command was accepted", "the state is what it was given"});
}

result<bench_result> run_growth_journal(const bench_options& options) {
  growth found("growth-journal", "KiB stored", options);
  auto config = quiet_config(options.folder + "/node");
  config.runtime.live_entities_per_shard_max = 1024;  // so that most stored ones are not in memory
  BV_ASSIGN(auto node, shop::open(config, program_with_ballast()));
  BV_TRY(load_ballast(*node, "used-", 0, ballast_in_use, kib));
  std::uint64_t stored = 0;
  for (const auto size : found.sizes()) {
    const auto count = size / kib_of_a_stored_one;
    BV_TRY(load_ballast(*node, "stored-", std::exchange(stored, count), count, kib_of_a_stored_one * kib));
    BV_TRY(send_all(node->entities(), knocks_in_flight, ballast_in_use, [](std::uint64_t i) {  // back into the memory
      return request<ballast::contract>("ballast", "used-" + std::to_string(i), ballast::knock{});
    }));
    BV_TRY(found.add("a command to an entity in use", size,
                     knock_at(*node, "used-", ballast_in_use, found.seconds_a_point())));
    BV_TRY(
        found.add("a command to any stored entity", size, knock_at(*node, "stored-", count, found.seconds_a_point())));
    node.reset();
    const auto began = wall_seconds();
    BV_ASSIGN(node, shop::open(config, program_with_ballast()));
    found.add("a start", size, (wall_seconds() - began) * 1e3, "ms");
    for (const auto number : {std::uint64_t{0}, count - 1})
      BV_TRY(check_load(*node, "stored-", number, kib_of_a_stored_one * kib));
  }
  return std::move(found).told(
      {"every command was accepted", "after each start the first and the last stored are whole"});
}

result<bench_result> run_memory_budget(const bench_options& options) {
  constexpr std::uint64_t state_bytes = 100 * kib, mib = kib * kib, buffers_mib = 512, between_samples = 128;
  constexpr std::uint32_t in_flight = 16;
  const auto budget_bytes = std::max(options.scale / 4 * kib, 8 * mib), count = 10 * budget_bytes / state_bytes;
  auto config = quiet_config(options.folder + "/node");
  config.cluster.shards = 4;  // a share of the smallest budget holds the entities in flight
  config.runtime.live_entities_bytes_max = budget_bytes;
  BV_ASSIGN(const auto node, shop::open(config, program_with_ballast()));

  std::int64_t estimate_max_bytes = 0;
  const auto send_to_each = [&](const auto& command_for) -> result<void> {
    for (std::uint64_t from = 0; from < count; from += between_samples) {
      BV_TRY(send_all(node->entities(), in_flight, std::min(between_samples, count - from), [&](std::uint64_t i) {
        return request<ballast::contract>("ballast", "large-" + std::to_string(from + i), command_for(from + i));
      }));
      estimate_max_bytes = std::max(estimate_max_bytes, node->node().metrics().entities_live_bytes);
    }
    return {};
  };
  BV_TRY(send_to_each([](std::uint64_t number) { return ballast::take{noise(number, state_bytes)}; }));
  BV_TRY(send_to_each([](std::uint64_t) { return ballast::knock{}; }));
  for (const auto number : {std::uint64_t{0}, count - 1}) BV_TRY(check_load(*node, "large-", number, state_bytes));
  // A sample can be taken between a command and the eviction that it causes.
  if (static_cast<std::uint64_t>(estimate_max_bytes) > budget_bytes + in_flight * state_bytes)
    return check_failed("the entities took " + std::to_string(estimate_max_bytes) + " bytes of a budget of " +
                        std::to_string(budget_bytes));

  bench_result measured{.name = "memory-budget",
                        .value = peak_resident_mib(),
                        .unit = "MiB resident",
                        .durability = "fsync",
                        .seed = options.seed};
  measured.reference = "the size of all states";
  measured.reference_value = static_cast<double>(count * state_bytes) / mib;
  measured.ratio = measured.value / *measured.reference_value;
  measured.checks = {"the entities took at most " +
                         std::to_string(static_cast<std::uint64_t>(estimate_max_bytes) / mib) + " MiB of a budget of " +
                         std::to_string(budget_bytes / mib),
                     "after their eviction, the first and the last state are complete"};
  const auto target_mib = budget_bytes / mib + buffers_mib;
  if (measured.value > static_cast<double>(target_mib))
    measured.checks.push_back("ABOVE the target of " + std::to_string(target_mib) + " MiB: the budget and the buffers");
  return measured;
}

}  // namespace bv::bench
