// covers: runtime/node/node_metrics.cpp
#include "runtime/metrics.hpp"

#include <doctest/doctest.h>

#include "runtime/node/node_metrics.hpp"

using bv::runtime::histogram;

TEST_CASE("histogram: a bucket holds what is at most its bound and above the one before") {
  histogram seen;
  for (const std::uint64_t value : {0, 1, 2, 3, 4, 5, 1024, 1025}) seen.observe(value);
  const auto view = seen.read();
  CHECK(view.count == 8);
  CHECK(view.sum == 0 + 1 + 2 + 3 + 4 + 5 + 1024 + 1025);
  CHECK(view.buckets[0] == 2);   // 0, 1
  CHECK(view.buckets[1] == 1);   // 2
  CHECK(view.buckets[2] == 2);   // 3, 4
  CHECK(view.buckets[3] == 1);   // 5
  CHECK(view.buckets[10] == 1);  // 1024
  CHECK(view.buckets[11] == 1);  // 1025
  CHECK(histogram::upper_bound(10) == 1024);
}

TEST_CASE("histogram: what is beyond the last bound is counted in the last bucket") {
  histogram seen;
  seen.observe(~std::uint64_t{0});
  CHECK(seen.read().buckets[histogram::bucket_count - 1] == 1);
}

TEST_CASE("histogram: views add up") {
  histogram a, b;
  a.observe(3);
  b.observe(3);
  b.observe(100);
  auto sum = a.read();
  sum.add(b.read());
  CHECK(sum.count == 3);
  CHECK(sum.sum == 106);
  CHECK(sum.buckets[2] == 2);
}

TEST_CASE("node's metrics: the shards' numbers add up") {
  bv::runtime::shard_metrics one, other;
  one.commands_accepted.add(2);
  other.commands_accepted.add(3);
  one.entities_live.set(7);
  other.entities_live.set(1);
  one.command_us.observe(3);
  other.command_us.observe(100);
  bv::runtime::node_metrics sum;
  sum.add(one);
  sum.add(other);
  CHECK(sum.commands_accepted == 5);
  CHECK(sum.commands_rejected == 0);
  CHECK(sum.entities_live == 8);
  CHECK(sum.command_us.count == 2);
}

TEST_CASE("histogram: each bucket keeps its latest exemplar, also when views are added") {
  const auto traceparent = [](char digit) { return "00-" + std::string(32, digit) + "-00f067aa0ba902b7-01"; };
  bv::runtime::histogram first, second;
  first.set_exemplar(3, traceparent('a'), {10});
  first.set_exemplar(4, traceparent('b'), {30});
  first.set_exemplar(100, traceparent('c'), {10});
  second.set_exemplar(3, traceparent('d'), {20});
  second.set_exemplar(128, traceparent('e'), {20});
  second.set_exemplar(1, "", {20});
  auto sum = first.read();
  sum.add(second.read());
  CHECK(sum.exemplars[2].trace_id.back() == 'b');
  CHECK(sum.exemplars[2].value == 4);
  CHECK(sum.exemplars[7].trace_id.front() == 'e');
  CHECK(sum.exemplars[0].at.ns == 0);
}
