#include "storage/backup/epoch.hpp"

#include "tests/storage/backup/backups.hpp"

namespace bv::storage {

TEST_CASE("restore epoch: elections keep it, and every restore raises it to another value") {
  const auto now = backed_up::options().created_at;
  CHECK(epoch_of(term_number{5'000'000}) == 0);
  CHECK(term_within_epoch(term_number{5'000'000}) == 5'000'000);
  const auto first = term_after_restore(term_number{7}, now);
  CHECK(epoch_of(first) == 1'700'000'000'000);
  CHECK(epoch_of(first.next()) == epoch_of(first));
  CHECK(term_within_epoch(first.next()) == 2);
  for (const auto time : {now + std::chrono::hours{1}, now - std::chrono::hours{1}, timestamp{}}) {
    const auto second = epoch_of(term_after_restore(first, time));
    CHECK(second > epoch_of(first));
    CHECK(second != epoch_of(term_after_restore(first, time + std::chrono::milliseconds{1})));
  }
}

TEST_CASE("restore epoch: the index finds where each epoch ends") {
  backed_up source;
  epoch_index index(*source.now.log, 4);
  CHECK(index.current() == 0);
  const auto first = term_after_restore({}, backed_up::options().created_at), second = term_after_restore(first, {});
  log_index last;
  for (const auto term : {term_number{1}, term_number{2}, first, first.next(), first.next(), second}) {
    last = last.next();
    source.now.log->append(node::shard, last, timed_batch(last.value, last.value * 2 - 1, 2, 1, term.value));
  }
  REQUIRE(source.heard.wait_for(node::shard, last));
  CHECK(index.end_of(node::shard, 0)->value == 4);
  CHECK(index.end_of(node::shard, epoch_of(first) - 1).error().code == "bad_cursor");
  CHECK(index.end_of(node::shard, epoch_of(first))->value == 10);
  CHECK(index.end_of(node::shard, epoch_of(second))->value == 12);
  CHECK(index.end_of(node::other, epoch_of(first))->value == 0);
}

}  // namespace bv::storage
