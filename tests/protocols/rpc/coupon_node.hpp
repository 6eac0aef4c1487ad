#pragma once

#include <doctest/doctest.h>

#include <future>
#include <memory>
#include <optional>
#include <string>

#include "protocols/edge/door/door.hpp"
#include "protocols/rpc/local/local_client.hpp"
#include "runtime/clock.hpp"
#include "runtime/node/node.hpp"
#include "storage/memory_store.hpp"
#include "tests/protocols/rest/coupons.hpp"
#include "tests/protocols/rest/find_coupons.hpp"
#include "tests/protocols/rpc/answers.hpp"

namespace bv::rpc::test {

using coupon_contract = bv::test::coupon::contract;
using book_contract = bv::test::coupon_book::contract;

inline entity_key coupon_key(std::string_view id) { return entity_key::trusted("default", "coupon", id); }

template <class Command>
runtime::command_request to_coupon(std::string_view id, Command command, std::string command_id = {}) {
  return {.entity = coupon_key(id),
          .command = coupon_contract::encode(bv::test::coupon::command(std::move(command))),
          .command_id = std::move(command_id),
          .from = {},
          .deadline = {},
          .expected_version = {}};
}

inline runtime::command_request issue(std::string_view id, std::uint32_t percent = 10, std::string command_id = {}) {
  return to_coupon(id, bv::test::coupon::issue{percent, "a gift"}, std::move(command_id));
}

inline result<runtime::entity_view> view(node_client& client, std::string_view id) {
  return answer_of<runtime::entity_view>(
      [&](auto answer) { client.entities().view({.entity = coupon_key(id)}, std::move(answer)); });
}

/// A real node on real threads, its disk in memory; it can end and begin again.
class coupon_node {
 public:
  coupon_node() { start(); }
  ~coupon_node() { stop(); }

  void start() {
    auto opened = storage::open_memory_store(disk_);
    REQUIRE(opened.has_value());
    store_ = std::move(*opened);
    node_.emplace(scheduler_.system(), store_, time_,
                  runtime::node_options{.shards = 4,
                                        .seed = 1,
                                        .bounds = {},
                                        .aggregates = {std::make_shared<runtime::typed_aggregate<coupon_contract>>(),
                                                       std::make_shared<runtime::typed_aggregate<book_contract>>()},
                                        .projections = {},
                                        .handlers = {},
                                        .notes = [](const runtime::note&) {}});
    door_.emplace(edge::node_behind{node_->entities(),
                                    node_->events(),
                                    contracts(),
                                    {std::make_shared<rest::test::find_coupons>()},
                                    [this] { return node_->cluster(); },
                                    "n1"});
    std::promise<result<void>> ready;
    node_->start([&](result<void> outcome) { ready.set_value(std::move(outcome)); });
    REQUIRE(ready.get_future().get().has_value());
  }
  void stop() {
    if (!node_) return;
    door_->stop();
    node_->stop_and_wait();
    node_.reset();
  }

  edge::door& door() { return *door_; }
  runtime::node& operator*() { return *node_; }

 private:
  static std::vector<const schema::aggregate_contract*> contracts() {
    return {&book_contract::reflection(), &coupon_contract::reflection()};
  }

  storage::memory_disk disk_{4};
  runtime::scheduler scheduler_{2};
  runtime::system_clock time_;
  storage::store store_;
  std::optional<runtime::node> node_;
  std::optional<edge::door> door_;
};

}  // namespace bv::rpc::test
