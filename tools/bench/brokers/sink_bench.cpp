// Each round drops the schema, so that the connector fills it again from the beginning of the log. The baseline copies
// rows of the same table from memory, in transactions of the same size.
#include "tools/bench/brokers/sink_bench.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "protocols/connector/sink.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/postgres/connection.hpp"
#include "tools/bench/brokers/connector_bench.hpp"
#include "tools/bench/harness/bench_nodes.hpp"
#include "tools/bench/harness/closed_loop.hpp"
#include "tools/bench/harness/http_load.hpp"

namespace bv::bench {
namespace {

constexpr unsigned sink_round_count = 3;
constexpr double sink_patience_s = 120;
constexpr std::chrono::milliseconds sink_poll_interval{10}, sink_pause_delay{200};
constexpr std::size_t sink_sample_rows = 100'000;

struct sink_round {
  double connector = 0, baseline = 0;
  [[nodiscard]] double ratio() const { return connector / baseline; }
};

/// A schema with a random name, which it drops at the end.
class bench_schema {
 public:
  explicit bench_schema(postgres::connection& link) : link_(link) {}
  bench_schema(const bench_schema&) = delete;
  bench_schema& operator=(const bench_schema&) = delete;
  ~bench_schema() { static_cast<void>(drop()); }

  [[nodiscard]] const std::string& name() const { return name_; }
  result<postgres::row_list> drop() { return link_.run("DROP SCHEMA IF EXISTS " + name_ + " CASCADE"); }

  /// Empty before the connector has created its tables.
  result<std::string> last_event() {
    BV_ASSIGN(const auto table, link_.run("SELECT to_regclass('" + name_ + "._position')"));
    if (table.at(0).at(0).empty()) return std::string();
    BV_ASSIGN(const auto rows, link_.run("SELECT event_id FROM " + name_ + "._position"));
    return rows.at(0).at(0);
  }

  result<std::uint64_t> row_count() {
    BV_ASSIGN(const auto rows, link_.run("SELECT (SELECT count(*) FROM " + name_ +
                                         ".cart__item_added) + (SELECT count(*) FROM " + name_ + ".cart__cleared)"));
    return std::strtoull(rows.at(0).at(0).c_str(), nullptr, 10);
  }

  /// Waits until it has that many rows, and returns when the last of them was seen. Counting takes the server's time,
  /// so it counts only while no rows arrive.
  result<double> filled_at(std::uint64_t count) {
    std::string last;
    for (auto changed_at = wall_seconds(); wall_seconds() < changed_at + sink_patience_s;
         let_pass(sink_poll_interval)) {
      BV_ASSIGN(const auto current, last_event());
      if (std::exchange(last, current) != current) changed_at = wall_seconds();
      if (last.empty() || wall_seconds() < changed_at + 1) continue;
      BV_ASSIGN(const auto stored, row_count());
      if (stored == count) return changed_at;
      if (stored > count) break;
    }
    return check_failed("the database does not have one row for each of " + std::to_string(count) + " events");
  }

  /// Rows per second.
  result<double> bare_copy_rate() {
    const auto source = name_ + ".cart__item_added", target = name_ + ".baseline";
    BV_ASSIGN(const auto rows, link_.run("CREATE TABLE " + target + " (LIKE " + source + " INCLUDING ALL);" +
                                         "SELECT * FROM " + source + " LIMIT " + std::to_string(sink_sample_rows)));
    std::vector<std::string> batches;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (i % connector::sink_limits{}.window_messages == 0) batches.emplace_back();
      // The sample data has no character that COPY escapes.
      for (const auto& value : rows[i]) batches.back().append(value.empty() ? R"(\N)" : value).push_back('\t');
      batches.back().back() = '\n';
    }
    const auto began = wall_seconds();
    for (const auto& batch : batches) BV_TRY(link_.copy("COPY " + target + " FROM STDIN", batch));
    return static_cast<double>(rows.size()) / (wall_seconds() - began);
  }

 private:
  postgres::connection& link_;
  const std::string name_ = "bitvelocity_bench_" + edge::random_hex(8);
};

result<sink_round> run_sink_round(bench_nodes& world, bench_schema& target, std::uint64_t events) {
  BV_TRY(target.drop());
  const auto began = wall_seconds();
  BV_TRY(control_connector(world, "postgres", "resume"));
  BV_ASSIGN(const auto ended, target.filled_at(events));
  BV_TRY(control_connector(world, "postgres", "pause"));
  let_pass(sink_pause_delay);
  BV_ASSIGN(const auto baseline, target.bare_copy_rate());
  return sink_round{static_cast<double>(events) / (ended - began), baseline};
}

}  // namespace

result<bench_result> run_sink(const bench_options& options) {
  const char* const server = std::getenv("BV_BENCH_POSTGRES_SERVER");
  const char* const database = std::getenv("BV_BENCH_POSTGRES_DATABASE");
  const char* const username = std::getenv("BV_BENCH_POSTGRES_USERNAME");
  const char* const password = std::getenv("BV_BENCH_POSTGRES_PASSWORD");
  if (!server || !database || !username || !password)
    return check_failed(
        "this benchmark needs PostgreSQL: set BV_BENCH_POSTGRES_SERVER (HOST:PORT), BV_BENCH_POSTGRES_DATABASE, "
        "BV_BENCH_POSTGRES_USERNAME and BV_BENCH_POSTGRES_PASSWORD");
  postgres::settings login{.database = database, .username = username};
  BV_ASSIGN(login.server, postgres::parse_server(server));
  const connector::poller waiter;
  BV_ASSIGN(const auto link, postgres::connection::open(login, password, waiter));
  bench_schema target(*link);
  const auto tables = "[postgres]\nserver = '" + to_text(login.server) + "'\ninsecure = true\ndatabase = '" +
                      login.database + "'\nusername = '" + login.username +
                      "'\npassword = 'env:BENCH_POSTGRES_PASSWORD'\n[postgres.out.bench]\nevents = ['cart']\n" +
                      "schema = '" + target.name() + "'\n";
  BV_ASSIGN(const auto world,
            bench_nodes::start(options.folder + "/node", 1, 16, {{"BENCH_POSTGRES_PASSWORD", password}}, tables));
  BV_TRY(control_connector(*world, "postgres", "pause"));
  BV_TRY(world->events_at_rest());
  BV_ASSIGN(const auto filled,
            run_http_load(world->ports(), 64, options.seconds, [&](std::uint32_t connection, std::uint64_t count) {
              return cart_request(world->skus(), connection, count);
            }));
  if (filled.failed > 0) return check_failed("a command did not return 2xx");
  BV_TRY(world->events_at_rest());

  std::vector<sink_round> rounds(sink_round_count);
  BV_ASSIGN(const auto cpu_before, world->cpu_seconds());
  for (auto& round : rounds) {
    BV_ASSIGN(round, run_sink_round(*world, target, filled.accepted));
  }
  BV_ASSIGN(const auto cpu_after, world->cpu_seconds());
  BV_TRY(world->stop());

  std::ranges::sort(rounds, {}, &sink_round::ratio);
  const auto& median = rounds[rounds.size() / 2];
  return bench_result{
      .name = "sink",
      .value = median.connector,
      .unit = "events/s",
      .reference = "COPY of the same rows from memory",
      .reference_value = median.baseline,
      .ratio = median.ratio(),
      .cpu_us_per_op = (cpu_after[0] - cpu_before[0]) * 1e6 / static_cast<double>(sink_round_count * filled.accepted),
      .durability = "fsync",
      .seed = options.seed,
      .checks = {"the database has one row for each event"}};
}

}  // namespace bv::bench
