// Money between 10,000 wallets, and from all of them to one merchant. What
// counts is a transfer that has arrived: the clock stops when the last one has.
#include "actors/wallet/contracts/account.hpp"
#include "protocols/http/settings.hpp"
#include "runtime/send_all.hpp"
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/harness/http_load.hpp"
#include "tools/bench/loads/shop.hpp"

namespace bv::bench {
namespace {

namespace account = payments::account;

constexpr std::uint32_t wallets = 10'000, in_flight = 1024;
constexpr std::int64_t funds = 100'000'000;
const char* const bank = "outside-USD";
const char* const merchant = "merchant";
const char* const owner = "market";  ///< of all accounts: so one user can move money on any

std::string wallet(std::uint64_t number) { return "w" + std::to_string(number % wallets); }

/// An account that is opened at this moment is unknown to the others at first.
result<std::unique_ptr<shop>> open_market(const tools::node_config& config) {
  BV_ASSIGN(auto market, shop::open(config));
  const auto establish = [](const std::string& id, account::kind kind) {
    return request<account::contract>("account", id, account::establish{kind, owner, "USD", {}});
  };
  BV_TRY(send_all(market->entities(), filling_in_flight, wallets + 2, [&](std::uint64_t number) {
    return number == wallets  ? establish(bank, account::kind::outside)
           : number > wallets ? establish(merchant, account::kind::merchant)
                              : establish(wallet(number), account::kind::wallet);
  }));
  BV_TRY(market->wait_until_level());
  BV_TRY(send_all(market->entities(), filling_in_flight, wallets, [&](std::uint64_t number) {
    return request<account::contract>(
        "account", bank, account::transfer{"fund-" + std::to_string(number), wallet(number), {funds, "USD"}, {}});
  }));
  BV_TRY(market->wait_until_level());
  return market;
}

result<void> check_books(shop& market) {
  std::int64_t sum = 0;
  for (std::uint64_t i = 0; i < wallets + 2; ++i) {
    const auto id = i == wallets ? bank : i > wallets ? merchant : wallet(i);
    BV_ASSIGN(const auto one, market.look<account::contract>("account", id));
    sum += one.balance;
    if (one.balance < 0 && one.kind != account::kind::outside) return check_failed("account " + id + " is below 0");
  }
  if (sum != 0) return check_failed("the books are off by " + std::to_string(sum));
  return {};
}

using next_transfer = std::function<runtime::command_request(std::uint32_t slot, std::uint64_t count)>;

result<bench_result> run(bench_result said, const bench_options& options, const next_transfer& next) {
  BV_ASSIGN(const auto market, open_market(quiet_config(options.folder + "/node")));
  const auto began = wall_seconds();
  const auto outcome = run_closed_loop(market->entities(), in_flight, options.seconds, next);
  BV_TRY(market->wait_until_level());
  fill_in(said, outcome, in_flight);
  said.unit = "transfers/s";
  said.value = static_cast<double>(outcome.accepted) / (wall_seconds() - began);
  said.ratio = said.value / *said.reference_value;
  if (outcome.failed + outcome.rejected > 0) return check_failed("transfers were not accepted");
  BV_TRY(check_books(*market));
  said.checks = {"every transfer was accepted, and has arrived", "all balances add up to 0", "no wallet is below 0"};
  return said;
}

account::transfer small(std::uint32_t slot, std::uint64_t count, std::string to) {
  return {std::to_string(slot) + "-" + std::to_string(count),
          std::move(to),
          {static_cast<std::int64_t>(1 + count % 100), "USD"},
          {}};
}

/// The same as above, as text.
std::string body_of(std::uint32_t slot, std::uint64_t count, std::uint64_t to) {
  const auto transfer = small(slot, count, wallet(to));
  return R"({"to":")" + transfer.to + R"(","amount":{"minor":)" + std::to_string(transfer.amount.minor) +
         R"(,"currency":"USD"}})";
}

constexpr std::uint32_t batch_size = 2'000;

std::string batch_of_transfers(std::uint32_t connection, std::uint64_t count) {
  std::string lines;
  for (std::uint32_t i = 0; i < batch_size; ++i) {
    const auto from = connection * 7919 + count * batch_size + i;
    lines += R"({"entity":"account/)" + wallet(from) + R"(","command":"transfer","body":)" +
             body_of(connection, from, from + 1 + i % 97) + "}\n";
  }
  return http_request("POST /api/commands", owner, lines, "application/x-ndjson");
}

std::string one_transfer(std::uint32_t connection, std::uint64_t count) {
  const auto from = connection * 7919 + count * 31;
  return http_request("POST /api/actors/account/" + wallet(from) + "/transfer", owner,
                      body_of(connection, count, from + 1 + count % 97));
}

}  // namespace

result<bench_result> run_transfers(const bench_options& options) {
  bench_options reference = options;
  reference.folder += "/commands";
  BV_ASSIGN(const auto commands, run_commands(reference));
  return run({.name = "transfers-spread",
              .reference = "commands",
              .reference_value = commands.value,
              .durability = "fsync",
              .seed = options.seed},
             options, [](std::uint32_t slot, std::uint64_t count) {
               const auto from = slot * 7919 + count * 31;
               return request<account::contract>("account", wallet(from),
                                                 small(slot, count, wallet(from + 1 + count % 97)));
             });
}

result<bench_result> run_transfers_hot(const bench_options& options) {
  bench_options reference = options;
  reference.folder += "/spread";
  BV_ASSIGN(const auto spread, run_transfers(reference));
  return run({.name = "transfers-hot",
              .reference = "transfers-spread",
              .reference_value = spread.value,
              .durability = "fsync",
              .seed = options.seed},
             options, [](std::uint32_t slot, std::uint64_t count) {
               return request<account::contract>("account", wallet(slot * 7919 + count * 31),
                                                 small(slot, count, merchant));
             });
}

result<bench_result> run_transfers_batch(const bench_options& options) {
  constexpr std::uint32_t connections = 64, connections_of_batches = 4;
  auto config = quiet_config(options.folder + "/node");
  config.of<http::settings>().enabled = true;
  config.of<http::settings>().listen.port = 0;
  BV_ASSIGN(const auto market, open_market(config));
  const auto rejected_before = market->node().metrics().commands_rejected;
  BV_ASSIGN(const auto single, run_http_load({market->http_port()}, connections, options.seconds / 2, one_transfer));
  BV_TRY(market->wait_until_level());
  BV_ASSIGN(const auto batches,
            run_http_load({market->http_port()}, connections_of_batches, options.seconds, batch_of_transfers));
  BV_TRY(market->wait_until_level());
  bench_result said{.name = "transfers-batch",
                    .reference = "the same, one transfer a request on 64 connections",
                    .reference_value = single.per_second(),
                    .durability = "fsync",
                    .seed = options.seed};
  fill_in(said, batches, connections_of_batches);
  said.unit = "transfers/s";
  said.value = batches.per_second() * batch_size;
  said.cpu_us_per_op = batches.cpu_us_per_op / batch_size;
  said.ratio = said.value / *said.reference_value;
  const auto rejected = market->node().metrics().commands_rejected - rejected_before;
  if (single.failed + batches.failed + rejected > 0)
    return check_failed(std::to_string(single.failed) + " transfers and " + std::to_string(batches.failed) +
                        " batches did not return 2xx, " + std::to_string(rejected) + " commands were rejected");
  BV_TRY(check_books(*market));
  said.checks = {"every transfer was accepted, and has arrived", "all balances add up to 0", "no wallet is below 0"};
  return said;
}

}  // namespace bv::bench
