// A subscription runs on a shard's leader, and may read rows of shards that its node does not hold.
#include "tests/runtime/order/skewed_cluster.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;

/// One row for each event of a counter.
class addition_rows final : public runtime::projection {
 public:
  std::string name() const override { return "additions"; }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  std::optional<runtime::per_shard_rows> per_shard() const override { return runtime::per_shard_rows{}; }
  result<void> apply(const runtime::logged_event& event, runtime::projection_rows& rows) const override {
    rows.put(event.entity.text() + "/" + std::to_string(event.version), "");
    return {};
  }
};

/// Counts the rows of all shards at each event.
class row_counter final : public runtime::event_handler {
 public:
  explicit row_counter(std::vector<std::size_t>& counts) : counts_(counts) {}
  std::string name() const override { return "row-counter"; }
  std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
  void attach(const runtime::handler_host& host) override { view_ = host.find_view("additions"); }
  void handle(const runtime::logged_event&, runtime::gateway&, std::function<void(result<void>)> done) override {
    std::size_t count = 0;
    const auto scanned =
        view_->scan("default/", "default0", false, [&](bytes_view, bytes_view) { return ++count > 0; });
    if (scanned) counts_.push_back(count);
    done(scanned);
  }

 private:
  std::vector<std::size_t>& counts_;
  std::shared_ptr<const runtime::projection_view> view_;
};

TEST_CASE("subscriptions: a handler gets the rows of other nodes, and waits while a shard is down") {
  constexpr std::size_t earlier = 20;
  std::vector<std::size_t> counts;
  skewed_cluster cluster(1, 1);
  cluster.per_shard_view = std::make_shared<addition_rows>();
  cluster.make_handler = [&] { return std::make_shared<row_counter>(counts); };
  cluster.start_all();
  cluster.run_until([&] {
    return std::ranges::all_of(
        cluster.members, [](const auto& member) { return member.node->projection_of("additions")->is_partial(); });
  });
  auto& first = cluster.members[0];
  for (std::size_t i = 0; i < earlier; ++i) REQUIRE(cluster.add(first));
  cluster.pass(10s);
  CHECK(counts.size() == earlier);

  REQUIRE(cluster.add(first));
  cluster.pass(1s);
  REQUIRE(counts.size() == earlier + 1);
  CHECK(counts.back() >= earlier);

  counts.clear();
  cluster.crash(cluster.members[2]);
  cluster.pass(5s);
  while (!cluster.add(first)) {
  }
  cluster.pass(5s);
  CHECK(counts.empty());
  cluster.start_all();
  cluster.run_until([&] { return !counts.empty(); });
  CHECK(std::ranges::min(counts) > earlier);
}

}  // namespace
}  // namespace bv::test
