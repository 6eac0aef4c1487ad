// A new letter is published at once. Letters that have failed take turns, one at a time. A full queue therefore gets one
// attempt per delay, and a letter that can never be routed does not hold back the others.
#include "protocols/amqp/dead_letter_publisher.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/backoff.hpp"

namespace bv::amqp {
namespace {

constexpr backoff dead_letter_backoff{std::chrono::milliseconds{100}, std::chrono::seconds{5}};

}  // namespace

dead_letter_publisher::dead_letter_publisher(broker& target, std::string connection_name, const source_settings& source,
                                             const poller& consumer_waiter, std::uint64_t seed)
    : broker_(target),
      connection_name_(std::move(connection_name)),
      settings_(source),
      consumer_waiter_(consumer_waiter),
      jitter_(seed),
      thread_([this] { run(); }) {}

dead_letter_publisher::~dead_letter_publisher() {
  waiter_.stop();
  thread_.join();
}

void dead_letter_publisher::add(std::vector<connector::inbound::dead_letter> letters) {
  if (letters.empty()) return;
  const std::lock_guard lock(mutex_);
  std::ranges::move(letters, std::back_inserter(added_));
  waiter_.wake();
}

dead_letter_publisher::status dead_letter_publisher::poll() {
  const std::lock_guard lock(mutex_);
  return {std::exchange(status_.stored, {}), status_.problem};
}

/// It connects only while it has a letter.
void dead_letter_publisher::run() {
  while (!waiter_.stopping()) {
    take_added();
    if (letters_.empty() || steady_now() < retry_at_) {
      waiter_.wait({}, letters_.empty() ? instant::max() : retry_at_);
      continue;
    }
    const auto outcome = connect_and_publish();
    if (outcome) return;
    window_ = {};
    if (retrying_) failed_.push_back(*std::exchange(retrying_, std::nullopt));
    if (!letters_.empty()) problem_ = outcome.error();
    delay_retries();
    report({});
  }
}

result<void> dead_letter_publisher::connect_and_publish() {
  BV_ASSIGN(const auto link, connection::open(broker_, connection_name_, waiter_));
  BV_TRY(link->declare(topology_));
  BV_TRY(link->enable_confirms());
  for (const auto& [delivery_tag, letter] : letters_) {
    if (std::ranges::find(failed_, delivery_tag) != failed_.end()) continue;
    if (problem_)
      failed_.push_back(delivery_tag);  // one of them may have caused the broker to close the last connection
    else
      publish(delivery_tag, *link);
  }
  std::vector<broker_method> received;
  while (!waiter_.stopping()) {
    for (const auto delivery_tag : take_added()) publish(delivery_tag, *link);
    BV_TRY(retry_if_due(*link));
    const auto transferred = link->transfer(received);
    for (const auto& method : received) handle(method);
    BV_TRY(transferred);
    report(link->blocked());
    waiter_.wait({link->interest()}, std::min(link->due(), retrying_ || failed_.empty() ? instant::max() : retry_at_));
  }
  return {};
}

std::vector<std::int64_t> dead_letter_publisher::take_added() {
  const std::lock_guard lock(mutex_);
  std::vector<std::int64_t> delivery_tags;
  delivery_tags.reserve(added_.size());
  for (auto& letter : added_) {
    delivery_tags.push_back(letter.original.at.offset);
    letters_.emplace(delivery_tags.back(), std::move(letter));
  }
  added_.clear();
  return delivery_tags;
}

void dead_letter_publisher::publish(std::int64_t delivery_tag, connection& link) {
  codec_.publish(letters_.at(delivery_tag), link.output());
  window_.add({delivery_tag});
}

result<void> dead_letter_publisher::retry_if_due(connection& link) {
  if (retrying_ || failed_.empty() || steady_now() < retry_at_) return {};
  if (retry_delay_ != duration{}) BV_TRY(link.redeclare(topology_));  // the dead-letter queue may have been deleted
  retrying_ = failed_.front();
  failed_.pop_front();
  publish(*retrying_, link);
  return {};
}

void dead_letter_publisher::handle(const broker_method& method) {
  if (method.id == AMQP_BASIC_RETURN_METHOD || method.id == AMQP_BASIC_NACK_METHOD) {
    problem_ = publish_error(method, dead_letter_exchange(settings_));
    problem_->message += ". Invalid messages stay in " + settings_.queue + " until their dead letters are stored";
  }
  if (method.id == AMQP_BASIC_RETURN_METHOD) {
    // A returned message has no tag and may have no ID, so each one with its routing key counts as returned.
    const auto may_be_returned = [&](const unconfirmed& sent) {
      return !sent.returned && letters_.at(sent.delivery_tag).original.key == method.routing_key;
    };
    while (auto* const sent = window_.find(may_be_returned)) sent->returned = true;
  }
  if (method.id == AMQP_BASIC_ACK_METHOD || method.id == AMQP_BASIC_NACK_METHOD)
    window_.confirm(method.tag, method.multiple, [&](const unconfirmed& sent) {
      settle(sent.delivery_tag, method.id == AMQP_BASIC_ACK_METHOD && !sent.returned);
    });
}

void dead_letter_publisher::settle(std::int64_t delivery_tag, bool is_stored) {
  const bool is_retry = retrying_ == delivery_tag;
  if (is_retry) retrying_.reset();
  if (!is_stored) {
    if (is_retry || retry_delay_ == duration{}) delay_retries();
    failed_.push_back(delivery_tag);
    return;
  }
  stored_.push_back(letters_.extract(delivery_tag).mapped().original.at);
  const bool has_recovered = failed_.empty() && !retrying_;
  if (is_retry || has_recovered) retry_delay_ = {};
  if (has_recovered) problem_.reset();
}

void dead_letter_publisher::delay_retries() {
  retry_delay_ = dead_letter_backoff.next(retry_delay_);
  retry_at_ = steady_now() + jittered(retry_delay_, jitter_());
}

void dead_letter_publisher::report(const std::optional<error>& blocked) {
  const auto& problem = blocked ? blocked : problem_;
  const std::lock_guard lock(mutex_);
  const auto& reported = status_.problem;
  const bool is_same = problem ? reported && reported->code == problem->code : !reported;
  if (stored_.empty() && is_same) return;
  status_.stored.insert(status_.stored.end(), stored_.begin(), stored_.end());
  status_.problem = problem;
  stored_.clear();
  consumer_waiter_.wake();
}

}  // namespace bv::amqp
