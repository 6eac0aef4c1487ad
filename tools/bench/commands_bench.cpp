// One command at a time over many carts, in process: what the runtime and the journal cost without a protocol.
#include "tools/bench/benches.hpp"
#include "tools/bench/harness/references.hpp"
#include "tools/bench/loads/carts.hpp"
#include "tools/bench/loads/shop_meter.hpp"

namespace bv::bench {

result<bench_result> run_commands(const bench_options& options) {
  bench_result said{.name = "commands",
                    .reference = "raw RocksDB, synced batches of 512 records of 200 bytes",
                    .durability = "fsync",
                    .seed = options.seed};
  BV_ASSIGN(said.reference_value, raw_rocksdb_records_per_second(options.folder + "/reference", options.seconds / 2));

  BV_ASSIGN(const auto shop, shop::open(quiet_config(options.folder + "/node")));
  BV_TRY(shop->stock(cart_skus, 1'000'000));
  BV_ASSIGN(auto meter, shop_meter::start(*shop, options.seconds));
  BV_ASSIGN(const auto outcome, fill_and_empty_carts(*shop, options.seconds));
  BV_ASSIGN(const auto totals, meter.finish(outcome.accepted));
  fill_in(said, outcome, carts_in_flight);
  fill_in(said, totals, outcome.accepted);
  said.ratio = said.value / *said.reference_value;
  said.checks = {"every command was accepted", "one event in the log for each"};
  return said;
}

}  // namespace bv::bench
