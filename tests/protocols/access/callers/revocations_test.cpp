// covers: runtime/partial/deferred_reads.cpp
#include "protocols/access/callers/revocations.hpp"

#include <doctest/doctest.h>

#include "runtime/shard_of.hpp"
#include "tests/protocols/webhook/courier/paper_log.hpp"

namespace bv::access {

TEST_CASE("revocations: a shard whose events do not arrive loses its cached credentials, and delays no other shard") {
  webhook::test::paper_log log;
  const auto client_in = [&](std::uint16_t shard, int skipped = 0) {
    for (int number = 0;; ++number) {
      auto client = entity_key::trusted("default", "bv_client", std::to_string(number));
      if (runtime::shard_of(client, log.shard_count()).value == shard && skipped-- == 0) return client;
    }
  };
  const auto remote = client_in(0), revoked = client_in(1), untouched = client_in(1, 1);
  revocations watch(log);
  const auto remote_flag = watch.watch(remote), revoked_flag = watch.watch(revoked);
  const auto untouched_flag = watch.watch(untouched);
  log.is_pending = [](storage::shard_id shard) { return shard.value == 0; };
  log.append({.shard = storage::shard_id{0}, .entity = client_in(0, 1)});
  log.append({.shard = storage::shard_id{1}, .entity = revoked});

  const std::chrono::steady_clock::time_point start{std::chrono::hours{1}};
  watch.read_on(start);
  CHECK(revoked_flag->load());
  CHECK_FALSE(remote_flag->load());
  watch.read_on(start + std::chrono::seconds{2});
  CHECK(remote_flag->load());
  CHECK_FALSE(untouched_flag->load());

  log.is_pending = nullptr;
  const auto late_flag = watch.watch(client_in(0, 1));
  watch.read_on(start + std::chrono::seconds{3});
  CHECK(late_flag->load());
}

}  // namespace bv::access
