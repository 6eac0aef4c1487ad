#include "runtime/entities/remembered.hpp"

#include <doctest/doctest.h>

#include <string>

#include "base/schema/runtime/stored.hpp"
#include "runtime/refusal.hpp"

using namespace bv;
using namespace bv::runtime;

namespace {

constexpr duration window = std::chrono::hours{24};

remembered_command command(int number, timestamp at = {1}) {
  return {.id = hash128(std::to_string(number)),
          .body_hash = static_cast<std::uint64_t>(number),
          .at = at,
          .index = {},
          .reply = std::to_string(number)};
}

}  // namespace

TEST_CASE("remembered: every one of few or many is found, and nothing else") {
  remembered_commands all;
  for (int i = 0; i < 100; ++i) {
    all.remember(command(i), 1000, window);
    for (int k = 0; k <= i; ++k) {
      const auto* found = all.find(hash128(std::to_string(k)));
      REQUIRE(found);
      CHECK(found->reply == std::to_string(k));
    }
    CHECK_FALSE(all.find(hash128("another")));
  }
}

TEST_CASE("remembered: beyond the count the oldest are forgotten, one for one") {
  remembered_commands all;
  for (int i = 0; i < 500; ++i) {
    all.remember(command(i), 40, window);
    const int first = std::max(0, i - 39);
    CHECK(all.oldest_first().size() == static_cast<std::size_t>(i - first + 1));
    CHECK(all.oldest_first().front().body_hash == static_cast<std::uint64_t>(first));
    CHECK(all.find(hash128(std::to_string(first))));
    if (first > 0) CHECK_FALSE(all.find(hash128(std::to_string(first - 1))));
  }
}

TEST_CASE("remembered: what is older than the window is forgotten when something new comes") {
  remembered_commands all;
  all.remember(command(1, {0}), 1000, window);
  all.remember(command(4, timestamp{} + window / 2), 1000, window);
  all.remember(command(2, timestamp{} + window), 1000, window);
  CHECK(all.find(hash128("1")));
  all.remember(command(3, timestamp{1} + window), 1000, window);
  CHECK_FALSE(all.find(hash128("1")));
  CHECK(all.find(hash128("2")));
}

TEST_CASE("remembered: an ID outlasts a long silence by an hour, so that a saga can repeat its call after an outage") {
  remembered_commands all;
  all.remember(command(1, {0}), 1000, window);
  all.remember(command(2, timestamp{} + window), 1000, window);
  const auto back = timestamp{1} + 8 * window;
  all.remember(command(3, back), 1000, window);
  all.remember(command(4, back + std::chrono::hours{1}), 1000, window);
  CHECK(all.find(hash128("2")));
  all.remember(command(5, back + std::chrono::minutes{61}), 1000, window);
  CHECK_FALSE(all.find(hash128("2")));
  CHECK(all.find(hash128("3")));
}

TEST_CASE("remembered: an entity that is used rarely still forgets") {
  remembered_commands all;
  for (int i = 0; i < 50; ++i) all.remember(command(i, timestamp{} + 2 * i * window), 1000, window);
  CHECK(all.oldest_first().size() == 2);
}

TEST_CASE("remembered: a command that is answered anew has its new answer alone") {
  for (const int others : {3, 40}) {
    remembered_commands all;
    for (int i = 0; i < others; ++i) all.remember(command(i, timestamp{i + 1}), 1000, window);
    auto again = command(1, timestamp{100});
    again.reply = "anew";
    all.remember(again, 1000, window);
    CHECK(all.find(hash128("1"))->reply == "anew");
    all.forget_before(timestamp{50});  // what was said first
    REQUIRE(all.find(hash128("1")));
    CHECK(all.find(hash128("1"))->reply == "anew");
    CHECK_FALSE(all.find(hash128("2")));
  }
}

TEST_CASE("remembered: what is too old can be forgotten when nothing new comes") {
  remembered_commands all;
  for (int i = 0; i < 30; ++i) all.remember(command(i, timestamp{i + 1}), 1000, window);
  all.forget_before(timestamp{11});
  CHECK(all.oldest_first().size() == 20);
  CHECK_FALSE(all.find(hash128("9")));
  CHECK(all.find(hash128("10")));
  all.forget_before(timestamp{100});
  CHECK(all.oldest_first().empty());
  all.remember(command(7), 1000, window);
  CHECK(all.find(hash128("7")));
}

TEST_CASE("remembered: a reply comes back as it was, marked as repeated") {
  const auto accepted = decode_reply(encode_reply(receipt{.version = 7, .events = {3, 1}}));
  REQUIRE(accepted.has_value());
  CHECK(accepted->version == 7);
  CHECK(accepted->events == std::vector<std::uint16_t>{3, 1});
  CHECK(accepted->repeated);
  error why{error_kind::conflict, "cart_full", "a cart holds at most 100 lines", "lines"};
  const auto rejected = decode_reply(encode_reply(failure(why)));
  REQUIRE_FALSE(rejected.has_value());
  CHECK(is_repeated(rejected.error()));
  why.retry_after_ms = never_again;
  CHECK(rejected.error() == why);
  why.retry_after_ms = 1000;
  CHECK(decode_reply(encode_reply(failure(why))).error() == why);
}

TEST_CASE("remembered: the oldest replies lose their event payloads when all exceed the limit") {
  const auto reply = encode_reply(receipt{.version = 7, .events = {1}, .payloads = {bytes(60'000, 'x')}});
  remembered_commands all;
  for (int i = 0; i < 300; ++i) {
    auto entry = command(i);
    entry.reply = reply;
    all.remember(std::move(entry), 100, window);
  }
  std::size_t size_bytes = 0;
  for (const auto& entry : all.oldest_first()) size_bytes += entry.reply.size();
  CHECK(size_bytes <= remembered_commands::replies_size_bytes_max);
  CHECK(size_bytes > remembered_commands::replies_size_bytes_max - reply.size());
  const auto oldest = decode_reply(all.oldest_first().front().reply).value();
  CHECK(oldest.version == 7);
  CHECK(oldest.payloads.empty());
  CHECK(all.oldest_first().back().reply == reply);
}

TEST_CASE("remembered: the reply to an accepted command has the bytes of the stored contract") {
  namespace stored = bv::runtime::stored;
  for (const auto& accepted : {stored::accepted{7, {}, {}}, stored::accepted{8, {3}, {}},
                               stored::accepted{9, {1, 2}, {"", std::string(5000, 'x')}}}) {
    const bv::runtime::receipt receipt{
        .version = accepted.version, .events = accepted.events, .payloads = accepted.payloads};
    CHECK(bv::runtime::encode_reply(receipt) == stored::encode(stored::reply(accepted)));
  }
}
