#include "tools/bench/loads/shop_meter.hpp"

#include <dlfcn.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <memory>

#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"

namespace bv::bench {
namespace {

/// The entity index keeps its changes in memory for up to a second before it writes them.
constexpr double write_behind_seconds = 1.25;
constexpr std::chrono::minutes read_model_flush_timeout{2};

double cpu_seconds_in(const rusage& usage) {
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) * 1e-6;
}

/// Empty unless the program runs under tools/probe/run.
std::optional<double> allocations_of_other_threads() {
  auto* const function = ::dlsym(RTLD_DEFAULT, "probe_allocations_of_other_threads");
  if (function == nullptr) return std::nullopt;
  return static_cast<double>(reinterpret_cast<std::uint64_t (*)()>(function)());
}

result<void> flush_and_wait(runtime::node& node) {
  const auto flushed = std::make_shared<std::promise<result<void>>>();
  auto outcome = flushed->get_future();
  node.flush_read_models([flushed](result<void> written) { flushed->set_value(std::move(written)); });
  if (outcome.wait_for(read_model_flush_timeout) == std::future_status::ready) return outcome.get();
  return failure(error_kind::timeout, "timeout", "the read models did not write their rows in time");
}

}  // namespace

result<shop_meter> shop_meter::start(shop& measured, double load_seconds) {
  shop_meter meter(measured, load_seconds);
  BV_TRY(meter.drain());
  meter.before_ = meter.read();
  return meter;
}

result<shop_meter::totals> shop_meter::finish(std::uint64_t operations) {
  BV_ASSIGN(const auto caught_up_at, drain());
  const auto after = read();
  const auto count = static_cast<double>(std::max<std::uint64_t>(operations, 1));
  totals measured{.seconds = caught_up_at - before_.wall_seconds,
                  .cpu_us_per_op = (after.cpu_seconds - before_.cpu_seconds) * 1e6 / count,
                  .node = {.cpu_us = (after.node_cpu_seconds - before_.node_cpu_seconds) * 1e6 / count,
                           .fsyncs = (after.fsyncs - before_.fsyncs) / count,
                           .batches = (after.batches - before_.batches) / count,
                           .read_model_puts = (after.read_model_puts - before_.read_model_puts) / count,
                           .context_switches = (after.context_switches - before_.context_switches) / count}};
  if (after.allocations && before_.allocations)
    measured.node.allocations = (*after.allocations - *before_.allocations) / count;
  return measured;
}

/// Returns the time at which the node had caught up. A load shorter than the write delay is a smoke test, and is not
/// made longer by a full wait.
result<double> shop_meter::drain() {
  BV_TRY(shop_->wait_until_level());
  BV_TRY(flush_and_wait(shop_->node()));
  const auto caught_up_at = wall_seconds();
  let_pass(std::chrono::duration<double>(load_seconds_ < 1 ? 0 : write_behind_seconds));
  return caught_up_at;
}

shop_meter::reading shop_meter::read() const {
  rusage process{}, clients{};
  ::getrusage(RUSAGE_THREAD, &clients);
  ::getrusage(RUSAGE_SELF, &process);
  return {.wall_seconds = wall_seconds(),
          .cpu_seconds = cpu_seconds_in(process),
          .node_cpu_seconds = cpu_seconds_in(process) - cpu_seconds_in(clients),
          .fsyncs = static_cast<double>(shop_->running().journal_commits()),
          .batches = static_cast<double>(shop_->node().metrics().batch_records.count),
          .read_model_puts = static_cast<double>(shop_->running().read_model_writes()),
          .context_switches = static_cast<double>(process.ru_nvcsw - clients.ru_nvcsw),
          .allocations = allocations_of_other_threads()};
}

void fill_in(bench_result& outcome, const shop_meter::totals& totals, std::uint64_t operations) {
  outcome.value = static_cast<double>(operations) / totals.seconds;
  outcome.cpu_us_per_op = totals.cpu_us_per_op;
  outcome.node_per_op = totals.node;
}

}  // namespace bv::bench
