#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "actors/wallet/views/books.hpp"

namespace bv::payments {

/// What the books are proven from, from the first event on: those are never dropped.
std::vector<runtime::event_interest> audited_events();

/// Proves the books from the log of a node that goes on meanwhile. Shards are read one beside
/// the other, so what one has received may have been sent on another a moment after the place
/// up to which that was to be read: the audit then goes on there until every transfer that it
/// has seen arrive was seen to leave. That ends, since what was sent came first. Pure.
class audit {
 public:
  /// Up to `end` at least, of one tenant.
  audit(runtime::log_cursor end, std::string tenant);

  /// An event of an account or of a payment intent. Those of one shard come in order. Error: `malformed_message`.
  result<void> add(const runtime::logged_event& event);

  /// What it has to see.
  [[nodiscard]] const runtime::log_cursor& end() const { return end_; }
  [[nodiscard]] const books& proven() const { return books_; }
  /// Money came out of the outside world, and whoever asked for it has not been
  /// seen. That was earlier, but another shard may have been read less far: read
  /// on to where the log ends now. Then nothing is missing that could explain it.
  [[nodiscard]] bool wants_top_ups() const { return books_.wants_top_ups(); }
  /// All of it was seen.
  void close() { books_.close(); }

 private:
  result<void> enter_due(std::size_t shard);
  result<void> enter(const runtime::logged_event& event);
  result<void> enter_intent(const runtime::logged_event& event);
  void need(std::uint16_t shard, std::uint64_t offset);

  runtime::log_cursor end_;
  const std::string tenant_;
  std::vector<std::deque<runtime::logged_event>> later_;  ///< by shard: came after the end, and may be needed yet
  bool end_moved_ = false;
  books books_;
};

}  // namespace bv::payments
